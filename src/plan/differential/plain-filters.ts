import type { FilterExpression, Statement, Test } from "#model/filter/index.js";
import { type FilterTable, type Firewall, type Host, memoized } from "#model/index.js";
import { isAllOwn } from "./own-chains.js";
import type { Walked } from "./send.js";

/**
 * The same host without its plain filters: those of its own tables that only pass or drop IPv4 packets, by their ports
 * and by what `describeSights` says of them.
 *
 * This saves trying a class port by port. It is first sent once without these filters. If they would see the same
 * before and after the change, they treat each port the same on both sides too.
 */
export const withoutPlainFilters = memoized((host: Host): Host => {
  const firewall = host.firewall && !host.isIpv6View ? dropPlainTables(host.firewall) : host.firewall;
  return firewall === undefined || firewall === host.firewall ? host : { ...host, firewall };
});

/** What plain filters see of an exchange: the links and addresses of each hop, but not its next hop. */
export function describeSights({ verdict, source, transfers }: Walked): string {
  const hops = transfers.map(
    ({ host, link, packet, receiver }) =>
      `${host} ${link.name} ${packet.source} ${packet.destination} ${receiver?.host} ${receiver?.link}`,
  );
  return `${verdict} ${source} ${hops}`;
}

const dropPlainTables = memoized((firewall: Firewall): Firewall => {
  const tables = firewall.tables.filter((table) => !isPlainTable(table));
  return tables.length === firewall.tables.length ? firewall : { ...firewall, tables };
});

function isPlainTable(table: FilterTable): boolean {
  if (table.family !== "ip" || !isAllOwn(table)) return false;
  const rules = table.chainNames().flatMap((name) => table.chain(name)?.rules ?? []);
  return rules.every(({ statements }) => statements.every(isPlainStatement));
}

function isPlainStatement(statement: Statement): boolean {
  switch (statement.kind) {
    case "test":
      return isPlainTest(statement.test);
    case "verdict-map":
      return isOfPacket(statement.key);
    case "set":
    case "translate":
    case "notrack":
    case "unknown":
      return false;
    default:
      return true;
  }
}

function isPlainTest(test: Test): boolean {
  switch (test.kind) {
    case "in":
      return isOfPacket(test.key);
    case "ipset":
      return true;
    case "not":
      return isPlainTest(test.test);
    default:
      return test.tests.every(isPlainTest);
  }
}

/** The others depend on the host's routes, or on marks that may. */
function isOfPacket(key: FilterExpression): boolean {
  switch (key.kind) {
    case "bits":
      return isOfPacket(key.left) && isOfPacket(key.right);
    case "concat":
      return key.parts.every(isOfPacket);
    case "field":
      return !key.field.endsWith("mark");
    default:
      return key.kind === "constant";
  }
}
