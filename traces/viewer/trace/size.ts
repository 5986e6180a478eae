/** Follows the size of an element. */
import type { RefObject } from "preact"
import { useLayoutEffect, useState } from "preact/hooks"

interface Size { readonly width: number; readonly height: number }

export const useSize = (element: RefObject<HTMLElement | null>): Size => {
  const [size, setSize] = useState({ width: 0, height: 0 })
  useLayoutEffect(() => {
    const measure = (): void => setSize({ width: element.current!.clientWidth, height: element.current!.clientHeight })
    // Measuring in the next frame keeps a change of the layout from reentering the observer.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure))
    measure()
    observer.observe(element.current!)
    return () => observer.disconnect()
  }, [])
  return size
}
