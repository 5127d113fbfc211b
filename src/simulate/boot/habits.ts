import type { Fleet, FleetHost, HabitOwner, HostConfiguration, HostId } from "#model/index.js";
import { assume, assumeOf } from "./assumptions.js";

type Configurations = ReadonlyMap<HostId, HostConfiguration>;

/** What is assumed of the tools that read the files: which one it is, and what it does to sysctls by itself. */
export function assumedHabits(fleet: Fleet, configurations: Configurations): readonly string[] {
  const having = (owner: HabitOwner): readonly FleetHost[] =>
    fleet.hosts.filter((host) => hasHabit(configurations.get(host.id), owner));
  const routed = having("ifupdown2");
  const classic = fleet.hosts.filter(
    (host) => !routed.includes(host) && hasClassicBridge(host, configurations.get(host.id)),
  );
  return [
    ...assumeOf(routed, assume.bridgesOfIfupdown2),
    ...assumeOf(classic, assume.bridgesOfIfupdown),
    ...assumeOf(having("systemd-networkd"), assume.promotingLinks),
  ];
}

function hasHabit(configuration: HostConfiguration | undefined, owner: HabitOwner): boolean {
  return configuration?.steps.some(({ habitOf }) => habitOf === owner) === true;
}

/** A bridge of an interfaces file that its reader takes for one of Debian's ifupdown. */
function hasClassicBridge(host: FleetHost, configuration: HostConfiguration | undefined): boolean {
  const makesBridge = configuration?.steps.some(
    ({ operation }) => operation.kind === "link-add" && operation.link.type.kind === "bridge",
  );
  return makesBridge === true && host.configuration.some(({ dialect }) => dialect === "ifupdown");
}
