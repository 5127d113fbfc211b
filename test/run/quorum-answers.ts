/** What a member of corosync prints, with one link for each of these states of its peer. */
export function corosyncAnswer({
  votes = 2,
  links = ["connected"],
  address = "10.0.0.1",
  hasHa = false,
} = {}): string {
  const rings = links.map(
    (state, id) => `LINK ID ${id} udp\n\taddr\t= ${address}\n\t\tnodeid:  2:\t${state}\n`,
  );
  return `Quorate: ${votes > 1 ? "Yes" : "No"}\nTotal votes: ${votes}\n${rings.join("")}${hasHa ? "HA: active\n" : ""}`;
}

/** What a healthy Ceph with one monitor prints. */
export function cephAnswer(osds: readonly object[] = []): string {
  const status = { quorum_names: ["a"], monmap: { mons: [{ name: "a", addr: "10.0.0.1:6789/0" }] } };
  return `${JSON.stringify(status)}\n${JSON.stringify({ osds })}\n`;
}
