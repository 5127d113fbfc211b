import { TOOL_PATH } from "#hosts/process/index.js";
import type { HostId } from "#model/index.js";
import type { KubeVipManifest } from "#model/probes/index.js";
import { askAsRoot, type RootReading } from "./root-reading.js";
import type { SessionOf } from "./session.js";

/** The directories from which a kubelet, k3s or RKE2 starts pods without the API server's help. */
const FOLDERS = [
  "/etc/kubernetes/manifests",
  ...["", "/*", "/*/*", "/*/*/*"].map((below) => `/var/lib/rancher/*/server/manifests${below}`),
  "/var/lib/rancher/*/agent/pod-manifests",
];

/** Prints the file and the value of `vip_interface` for each manifest with kube-vip's image; `$1` is prepended to each path. */
const MANIFESTS_SCRIPT = `
${TOOL_PATH}
for file in ${FOLDERS.map((folder) => `"\${1-}"${folder}/*.y*ml`).join(" ")}; do
  awk '/^ *#/ { next }
    /image: .*kube-vip[:@]/ { runs = 1 }
    /name: *.?vip_interface/ { isNext = 1; sub(/.*vip_interface/, "") }
    isNext && match($0, /value: *[^ ,}]*/) { link = substr($0, RSTART + 6, RLENGTH - 6); isNext = 0 }
    END { gsub(/[^A-Za-z0-9_.-]/, "", link); if (runs) printf "%s\\t%s\\n", FILENAME, link }' "$file"
done 2>/dev/null
exit 0
`;

/** Only root may read the manifests. */
export const KUBE_VIPS_READING: RootReading = { name: "kube-vips", script: () => MANIFESTS_SCRIPT };

/** The manifests that run kube-vip on a host; empty if it does not report them. */
export async function askKubeVips(sessionOf: SessionOf, host: HostId): Promise<readonly KubeVipManifest[]> {
  const answer = await askAsRoot(sessionOf, host, KUBE_VIPS_READING, { timeoutMs: 10_000 });
  return (answer.ok ? answer.value.stdout.split("\n") : []).flatMap((line) => {
    const [file = "", link] = line.split("\t");
    return link === undefined ? [] : { host, file, link };
  });
}
