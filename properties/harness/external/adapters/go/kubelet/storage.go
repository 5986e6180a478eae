//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/component-helpers/storage/ephemeral"
	"k8s.io/kubernetes/pkg/volume"
)

// A storagePlugin mounts PersistentVolumes and hostPath volumes on the simulated machine.
//
// Deviates: It takes the place of the kubelet's CSI plugin and of the driver, which talk over a Unix socket. The volume
// manager above it is the kubelet's.
type storagePlugin struct {
	relay   *relay
	machine *machine
	host    volume.VolumeHost
}

var _ volume.AttachableVolumePlugin = &storagePlugin{}

// A restarted kubelet finds its volumes by their directories. This file in each has the volume's spec.
const specFile = "spec.json"

var errControllerAttaches = errors.New("the attach-detach controller attaches and detaches volumes")

func csiSourceOf(spec *volume.Spec) *v1.CSIPersistentVolumeSource {
	if spec.PersistentVolume == nil {
		return nil
	}
	return spec.PersistentVolume.Spec.CSI
}

func (p *storagePlugin) Init(host volume.VolumeHost) error {
	p.host = host
	if p.machine.VolumeLimit != nil {
		go wait.PollUntilContextCancel(context.Background(), time.Second, true, p.registerDriver)
	}
	return nil
}

func (p *storagePlugin) registerDriver(ctx context.Context) (isDone bool, _ error) {
	limit := &storagev1.VolumeNodeResources{Count: p.machine.VolumeLimit}
	drivers := []storagev1.CSINodeDriver{{Name: p.machine.Driver, NodeID: p.machine.Name, Allocatable: limit}}
	node := &storagev1.CSINode{
		ObjectMeta: metav1.ObjectMeta{Name: p.machine.Name},
		Spec:       storagev1.CSINodeSpec{Drivers: drivers},
	}
	_, err := p.host.GetKubeClient().StorageV1().CSINodes().Create(ctx, node, metav1.CreateOptions{})
	return err == nil || apierrors.IsAlreadyExists(err), nil
}

// The plugin's name and the volume's make up the name in a Node's status.
func (p *storagePlugin) GetPluginName() string { return "kubernetes.io/csi" }

func (p *storagePlugin) GetVolumeName(spec *volume.Spec) (string, error) {
	if source := csiSourceOf(spec); source != nil {
		return source.Driver + "^" + source.VolumeHandle, nil
	}
	return spec.Name(), nil
}

func (p *storagePlugin) CanSupport(spec *volume.Spec) bool {
	return spec.PersistentVolume != nil || spec.Volume != nil && spec.Volume.HostPath != nil
}

// needsAttachment is true for a CSI volume, unless its CSIDriver says otherwise. Any other volume is a directory.
func (p *storagePlugin) needsAttachment(spec *volume.Spec) bool {
	source := csiSourceOf(spec)
	if source == nil {
		return false
	}
	driver, err := p.host.(volume.KubeletVolumeHost).CSIDriverLister().Get(source.Driver)
	return err != nil || driver.Spec.AttachRequired == nil || *driver.Spec.AttachRequired
}

func (p *storagePlugin) CanAttach(spec *volume.Spec) (bool, error) {
	return p.needsAttachment(spec), nil
}
func (p *storagePlugin) CanDeviceMount(spec *volume.Spec) (bool, error) { return p.CanAttach(spec) }

func (p *storagePlugin) RequiresRemount(*volume.Spec) bool                      { return false }
func (p *storagePlugin) SupportsMountOption() bool                              { return true }
func (p *storagePlugin) SupportsSELinuxContextMount(*volume.Spec) (bool, error) { return false, nil }
func (p *storagePlugin) VerifyExhaustedResource(*volume.Spec) bool              { return false }
func (p *storagePlugin) GetDeviceMountRefs(string) ([]string, error)            { return nil, nil }

func (p *storagePlugin) NewAttacher() (volume.Attacher, error)               { return device{p}, nil }
func (p *storagePlugin) NewDetacher() (volume.Detacher, error)               { return device{p}, nil }
func (p *storagePlugin) NewDeviceMounter() (volume.DeviceMounter, error)     { return device{p}, nil }
func (p *storagePlugin) NewDeviceUnmounter() (volume.DeviceUnmounter, error) { return device{p}, nil }

func (p *storagePlugin) directory(podUID types.UID, name string) string {
	return p.host.GetPodVolumeDir(podUID, "kubernetes.io~csi", name)
}

func (p *storagePlugin) NewMounter(spec *volume.Spec, pod *v1.Pod) (volume.Mounter, error) {
	path := p.directory(pod.UID, spec.Name())
	return &storageMount{relay: p.relay, path: path, pod: pod, spec: spec, isAttached: p.needsAttachment(spec)}, nil
}

func (p *storagePlugin) NewUnmounter(name string, podUID types.UID) (volume.Unmounter, error) {
	pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{UID: podUID}}
	return &storageMount{relay: p.relay, path: p.directory(podUID, name), pod: pod}, nil
}

func readSpec(directory string) (*volume.Spec, error) {
	text, err := os.ReadFile(filepath.Join(directory, specFile))
	if err != nil {
		return nil, err
	}
	spec := &volume.Spec{}
	return spec, json.Unmarshal(text, spec)
}

func (p *storagePlugin) ConstructVolumeSpec(_, directory string) (volume.ReconstructedVolume, error) {
	spec, err := readSpec(directory)
	return volume.ReconstructedVolume{Spec: spec}, err
}

// A device is an attached volume. It needs no staging.
type device struct{ plugin *storagePlugin }

// WaitForAttach checks the VolumeAttachment, as the CSI plugin does.
func (d device) WaitForAttach(spec *volume.Spec, _ string, _ *v1.Pod, _ time.Duration) (string, error) {
	name := fmt.Sprintf("csi-%s-%s", spec.Name(), d.plugin.machine.Name)
	attachments := d.plugin.host.GetKubeClient().StorageV1().VolumeAttachments()
	attachment, err := attachments.Get(context.Background(), name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		// That was the name which the simulated controller gives it. The real one uses a hash.
		source := csiSourceOf(spec)
		name = fmt.Sprintf("csi-%x", sha256.Sum256([]byte(source.VolumeHandle+source.Driver+d.plugin.machine.Name)))
		attachment, err = attachments.Get(context.Background(), name, metav1.GetOptions{})
	}
	if err == nil && (attachment.DeletionTimestamp != nil || !attachment.Status.Attached) {
		err = fmt.Errorf("%s is not attached", name)
	}
	return name, err
}

func (device) Attach(*volume.Spec, types.NodeName) (string, error) { return "", errControllerAttaches }
func (device) Detach(string, types.NodeName) error                 { return errControllerAttaches }

func (device) VolumesAreAttached([]*volume.Spec, types.NodeName) (map[*volume.Spec]bool, error) {
	return nil, errControllerAttaches
}

func (device) GetDeviceMountPath(spec *volume.Spec) (string, error) {
	return filepath.Join(rootDirectory, "devices", spec.Name()), nil
}

func (device) MountDevice(*volume.Spec, string, string, volume.DeviceMounterArgs) error { return nil }
func (device) UnmountDevice(string) error                                               { return nil }

// A storageMount is a volume of one pod.
type storageMount struct {
	volume.MetricsNil
	relay *relay
	path  string
	pod   *v1.Pod
	// Nil for an unmounter.
	spec       *volume.Spec
	isAttached bool
}

func (m *storageMount) GetPath() string                     { return m.path }
func (m *storageMount) GetAttributes() volume.Attributes    { return volume.Attributes{} }
func (m *storageMount) SetUp(args volume.MounterArgs) error { return m.SetUpAt(m.path, args) }
func (m *storageMount) TearDown() error                     { return m.TearDownAt(m.path) }

// namesInPod returns the pod's own names for the volume.
func (m *storageMount) namesInPod() []string {
	if m.spec.PersistentVolume == nil {
		return []string{m.spec.Name()}
	}
	var names []string
	claim := m.spec.PersistentVolume.Spec.ClaimRef.Name
	for _, declared := range m.pod.Spec.Volumes {
		isNamed := declared.PersistentVolumeClaim != nil && declared.PersistentVolumeClaim.ClaimName == claim
		if isNamed || declared.Ephemeral != nil && ephemeral.VolumeClaimName(m.pod, &declared) == claim {
			names = append(names, declared.Name)
		}
	}
	return names
}

func (m *storageMount) SetUpAt(directory string, _ volume.MounterArgs) error {
	text, err := json.Marshal(m.spec)
	must(err)
	writeFile(filepath.Join(directory, specFile), text)
	for _, name := range m.namesInPod() {
		message := fields{"type": "bind", "podUid": m.pod.UID, "volume": name}
		switch source := csiSourceOf(m.spec); {
		case m.isAttached:
			message["type"], message["handle"] = "mount", source.VolumeHandle
			if err := m.relay.request(context.Background(), message, nil); err != nil {
				return errors.Join(err, m.TearDownAt(directory))
			}
			continue
		case m.spec.PersistentVolume != nil:
			message["path"] = "volumes/" + m.spec.Name()
		default:
			message["path"] = m.spec.Volume.HostPath.Path
		}
		m.relay.send(message)
	}
	return nil
}

func (m *storageMount) TearDownAt(directory string) error {
	if spec, err := readSpec(directory); err == nil && csiSourceOf(spec) != nil {
		message := fields{"type": "unmount", "podUid": m.pod.UID, "handle": csiSourceOf(spec).VolumeHandle}
		if err := m.relay.request(context.Background(), message, nil); err != nil {
			return err
		}
	}
	return os.RemoveAll(directory)
}
