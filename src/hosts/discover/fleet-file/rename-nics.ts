import { isMap, isScalar, isSeq } from "yaml";
import { applySplices, mapAt, openYaml, pairOf, setScalar } from "#formats/editing/index.js";
import type { FleetChange } from "./merge-fleet-file.js";
import type { UpdatedFleetFile } from "./update-fleet-file.js";

/** A NIC of a host that has got another name. */
interface NicRename {
  readonly host: string;
  readonly from: string;
  readonly to: string;
}

/** Gives NICs their new names in the `macs`, `drivers` and `segments` of a fleet file. */
export function renameNicsInFleet(text: string, renames: readonly NicRename[]): UpdatedFleetFile {
  const file = renames.length === 0 ? null : openYaml("pointsman.yaml", text);
  if (file === null) return { text, changes: [] };
  const ports = (mapAt(file, ["segments"])?.items ?? []).flatMap(({ value }) => {
    const list = isMap(value) ? value.get("ports") : null;
    return isSeq(list) ? list.items.filter((port) => isMap(port)) : [];
  });
  const edits = renames.flatMap(({ host, from, to }) => {
    const nodes = [
      ...["macs", "drivers"].map((key) => pairOf(mapAt(file, ["hosts", host, key]), from)?.key),
      ...ports.filter((port) => port.get("host") === host).map((port) => port.get("link", true)),
    ];
    const splices = nodes.flatMap((node) =>
      isScalar(node) && node.value === from ? setScalar(file, node, to) : [],
    );
    const change: FleetChange = { kind: "changed", path: ["hosts", host, "macs"], from, to };
    return splices.length === 0 ? [] : { splices, change };
  });
  const splices = edits.flatMap((each) => each.splices);
  return { text: applySplices(text, splices) ?? text, changes: edits.map(({ change }) => change) };
}
