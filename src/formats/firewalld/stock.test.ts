import { expect, it } from "vitest";
import { parseSetup } from "./setup.js";
import { STOCK_SERVICES } from "./stock-services.js";
import { renderTag } from "./xml.js";

function entriesOf(service: string, conf: string): readonly string[] | undefined {
  const files = new Map([["/etc/firewalld/firewalld.conf", { file: "firewalld.conf", text: conf }]]);
  return parseSetup(files).findService(service)?.children.map(renderTag);
}

it.each([
  ["1.3", "Lockdown=no\n", "6800-7300"],
  ["2.2", "NftablesTableOwner=yes\n", "6800-7568"],
])(
  "The service `ceph` has the ports of firewalld %s if the main file is of that version",
  (_, conf, ports) => {
    expect(entriesOf("ceph", conf)).toEqual([expect.stringContaining(ports)]);
  },
);

it("Services of firewalld 2.5 are known, and so is each that another includes, but no other name", () => {
  const included = Object.values(STOCK_SERVICES).flatMap((words) => words.match(/(?<=\+)\S+/g) ?? []);
  expect(["iperf3", ...included].filter((name) => entriesOf(name, "") === undefined)).toEqual([]);
  expect(entriesOf("constructor", "")).toBeUndefined();
});
