import { enabledUnit, type LabFile, plainFile, programFile, standinText } from "../platforms/index.js";
import { KUBERNETES } from "../root/index.js";
import { flannelFiles } from "./flannel.js";
import type { LabCluster, LabNode } from "./lab-cluster.js";

const FOLDER = "/usr/local/lib/kubeadm-standin";
const UNITS = "/usr/lib/systemd/system";

/** Process 1 of a node. */
export const NODE_INIT = `${FOLDER}/init`;

/** What packages and an administrator put on a node before kubeadm runs. */
export function nodeFiles(cluster: LabCluster, node: LabNode): readonly LabFile[] {
  const ofIpv6 = cluster.podCidr.includes(":") ? "net.ipv6.conf.all.forwarding = 1\n" : "";
  return [
    programFile(NODE_INIT, standinText("kubeadm/init")),
    plainFile("/etc/sysctl.d/10-kubernetes.conf", `net.ipv4.ip_forward = 1\n${ofIpv6}`),
    plainFile("/etc/containerd/config.toml", CONTAINERD),
    plainFile("/etc/kubernetes/manifests/.kubelet-keep", ""),
    plainFile("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=\n"),
    plainFile(`${UNITS}/kubelet.service`, KUBELET),
    plainFile(`${UNITS}/kubelet.service.d/10-kubeadm.conf`, KUBELET_FLAGS),
    // A reboot waits this long for pods that ignore SIGTERM.
    plainFile("/usr/lib/systemd/system.conf.d/lab.conf", "[Manager]\nDefaultTimeoutStopSec=10s\n"),
    ...["containerd", "kubelet"].map(enable),
    ...(cluster.flannelBackend === undefined ? bridgeFiles(cluster, node) : flannelFiles()),
  ];
}

function bridgeFiles(cluster: LabCluster, node: LabNode): readonly LabFile[] {
  return [
    programFile(`${FOLDER}/pod-routes`, standinText("kubeadm/pod-routes")),
    plainFile("/etc/cni/net.d/10-pods.conflist", podNetwork(node)),
    plainFile(`${UNITS}/pod-network.service`, podNetworkUnit(cluster, node)),
    enable("pod-network"),
  ];
}

function enable(name: string): LabFile {
  return enabledUnit(`${name}.service`, "multi-user.target", `${UNITS}/${name}.service`);
}

function podNetwork({ podCidr, mtu }: LabNode): string {
  const ipam = { type: "host-local", ranges: podCidr.split(",").map((subnet) => [{ subnet }]) };
  const plugins = [
    { type: "bridge", bridge: "cni0", isDefaultGateway: true, hairpinMode: true, mtu, ipam },
    { type: "portmap", capabilities: { portMappings: true } },
  ];
  return `${JSON.stringify({ cniVersion: "1.0.0", name: "pods", plugins }, null, 2)}\n`;
}

function podNetworkUnit({ podCidr }: LabCluster, { unrouted }: LabNode): string {
  const masquerading = podCidr.split(",").map((pods) => {
    const tool = pods.includes(":") ? "ip6tables" : "iptables";
    const rule = `POSTROUTING -s ${pods} ! -d ${pods} -j MASQUERADE`;
    return `ExecStartPre=${tool} -w -t nat -A ${rule}\nExecStopPost=-${tool} -w -t nat -D ${rule}`;
  });
  return `[Unit]
Description=Pod network (stand-in of Pointsman's lab for the daemon of a CNI)
Before=kubelet.service

[Service]
RemainAfterExit=yes
Restart=on-failure
ExecStart=${unrouted.length === 0 ? "true" : [`${FOLDER}/pod-routes`, ...unrouted].join(" ")}
${masquerading.join("\n")}
`;
}

const CONTAINERD = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${KUBERNETES.repository}/pause:${KUBERNETES.pauseTag}"
  disable_hugetlb_controller = true
  disable_apparmor = true
  restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/usr/lib/cni"
`;

const KUBELET = `[Unit]
Description=kubelet
Wants=network-online.target
After=network-online.target containerd.service
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/kubelet
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

/** The places where kubeadm and its packages keep the kubelet's flags. */
const KUBELET_FLAGS = `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`;
