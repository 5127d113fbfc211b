import { wordSet } from "#formats/reading/index.js";
import type { RuleAction } from "#model/index.js";
import type { Prefix } from "#model/ip/index.js";
import { enabledIn, type Item, textOf } from "./document.js";
import { say } from "./messages.js";
import { addSteps, between, interfaceOf, type RouterOsDevice, readValue, reportOthers } from "./router.js";
import { NETWORK, tableOf } from "./routes.js";

const RULE_KEYS = wordSet("action src-address dst-address interface table routing-mark min-prefix");

/** `/routing rule` and `/ip route rule`, in their order before the table `main`. */
export function convertRules(router: RouterOsDevice): void {
  const items = ["routing rule", "ip route rule"]
    .flatMap((menu) => enabledIn(router.document, menu))
    .filter((item) => !`${textOf(item, "src-address")}${textOf(item, "dst-address")}`.includes(":"));
  for (const [index, item] of items.entries()) {
    reportOthers(router, item, RULE_KEYS);
    // A packet that has got a routing mark is unknown from there on.
    if (!/^(?:main)?$/.test(textOf(item, "routing-mark"))) continue;
    const incoming = textOf(item, "interface") === "" ? null : interfaceOf(router, item)?.link;
    if (incoming === undefined) continue;
    const selectors = {
      from: networkOf(router, item, "src-address"),
      to: networkOf(router, item, "dst-address"),
      incoming,
    };
    for (const [place, action] of actionsOf(router, item).entries()) {
      const rule = {
        priority: 100 + 2 * index + place,
        isInverted: false,
        outgoing: null,
        mark: null,
        ...selectors,
        action,
      };
      addSteps(router, item.source, { kind: "rule-add", rule });
    }
  }
}

function networkOf(router: RouterOsDevice, item: Item, key: string): Prefix | null {
  const network = readValue(router, item, [key, "0.0.0.0/0"], NETWORK);
  return network?.length === 0 ? null : network;
}

function actionsOf(router: RouterOsDevice, item: Item): readonly RuleAction[] {
  const action = textOf(item, "action") || "lookup";
  if (action === "drop") return [{ kind: "blackhole" }];
  if (action === "unreachable") return [{ kind: action }];
  if (action !== "lookup" && action !== "lookup-only-in-table")
    router.draft.issues.push(say.unmodelledSetting(item.source, `action=${action}`, item.menu));
  const suppressPrefixLength =
    textOf(item, "min-prefix") === "" ? null : readValue(router, item, ["min-prefix"], between(0, 128));
  const lookup = {
    kind: "lookup",
    table: tableOf(router, textOf(item, "table")),
    suppressPrefixLength,
  } as const;
  return action === "lookup" ? [lookup] : [lookup, { kind: "unreachable" }];
}
