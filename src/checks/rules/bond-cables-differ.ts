import { grouped, linkOf } from "#model/index.js";
import { few } from "#model/text/index.js";
import { findStrayCables } from "#simulate/dataplane/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check One cable of a bond reaches a subnet, and another does not, for example because only one of the two switch
 * ports carries the subnet's VLAN. Pings may pass until the bond fails over or moves load.
 *
 * **Fix:** Give both switch ports, and the link between their switches, the same VLANs.
 */
export const bondCablesDiffer = defineRule({
  name: "bond-cables-differ",
  title: "The cables of a bond lead to different networks",
  explanation:
    "A bond takes its ports to be alike. Traffic is lost once it fails over to the odd one, or moves load there.",
  check,
});

function check({ snapshot }: CheckInput): readonly Found[] {
  return grouped(findStrayCables(snapshot), ({ host, port }) => `${host.id} ${port.name}`).map((all) => {
    const [{ host, port, good }] = all;
    const subnets = all
      .filter((each) => each.good === good)
      .map(({ subnet, tag }) => `\`${subnet}\` (${tag === 0 ? "untagged" : `VLAN ${tag}`})`);
    return {
      severity: "warning",
      subject: port.name,
      message: `\`${port.master}\` reaches hosts in ${few(subnets)} through \`${good.name}\`, but not through \`${port.name}\`. That traffic is lost whenever the bond uses \`${port.name}\`.`,
      host: host.id,
      source: (port.master && linkOf(host, port.master)?.source) ?? port.source,
      evidence: [],
      wayOut:
        "Compare the cables with `segments`. Then check the VLANs on both switch ports, and between the switches.",
    };
  });
}
