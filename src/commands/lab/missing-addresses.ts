import { type LabPlaces, type LabSpecification, labExec } from "#hosts/lab/index.js";

/** sshd may listen before a network daemon has finished, so this waits for up to ten seconds. */
const SCRIPT =
  'for _ in $(seq 10); do ip address show | grep -v tentative | grep -qF -e " $1/" -e " $1 peer " && exit; sleep 1; done; exit 1';

/** One sentence for each booted host that lacks the address of its config files. */
export async function findMissingAddresses(
  { name, hosts }: LabSpecification,
  places?: LabPlaces,
): Promise<readonly string[]> {
  const found = hosts.map(async (host) => {
    if (host.kind !== "systemd" || host.address === null) return [];
    const { code } = await labExec(
      name,
      host.id,
      ["sh", "-c", SCRIPT, "sh", host.address],
      places && { places },
    );
    return code === 0
      ? []
      : [
          `\`${host.id}\` has booted without its address ${host.address}. A lab has no DHCP server, and takes MAC addresses only from netplan's \`match\` and from \`macs\` in the fleet file. For other causes, see \`pointsman lab exec ${name} ${host.id} -- journalctl\`.`,
        ];
  });
  return (await Promise.all(found)).flat();
}
