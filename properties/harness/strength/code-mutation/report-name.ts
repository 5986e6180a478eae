/** How a component, or a file of one ("kubelet/images"), is called in the names of its reports. */
export const reportName = (component: string): string => component.replaceAll("/", "-")
