import { expect, it } from "vitest";
import { hostId } from "../identifiers.js";
import { countHolders, type HolderSighting, isUnanswered } from "./holders.js";

/** `a*` has the address, `a:b1` has heard that MAC address, `a:` nothing, and `a` could not ask. The host `a` has `a1`, `a2` and `vrrp`. */
function sighting(word: string): HolderSighting {
  const [name = "", heard] = word.replace("*", "").split(":");
  const macs = heard?.split(",").filter(Boolean) ?? null;
  return {
    observer: hostId(name),
    isHolder: word.includes("*"),
    macs,
    ownMacs: [`${name}1`, `${name}2`, "vrrp"],
  };
}

it.each([
  ["one host that has it, and that all use", "a* b c", "a", false],
  ["one speaker, which hears nothing itself", "a: b:a1 c:a1", "a", false],
  ["one speaker with two NICs", "a: b:a1,a2", "a", false],
  ["a MAC address that hosts share", "a:vrrp b*", "b", false],
  ["a holder behind a network that answers for it", "a* b:x", "a", false],
  ["a holder that was not asked", "a:x b:x", "x", false],
  ["two hosts that have it", "a* b* c", "a b", false],
  ["two speakers, each of which hears the other", "a:b1 b:a1 c:a1", "a b", false],
  ["a host that has it, and a speaker", "a* b: c:b1", "a b", false],
  ["a stranger beside the holder", "a* b:a1,x", "a x", false],
  ["silence at two hosts", "a: b: c", "", true],
  ["silence at one, which may be the speaker", "a: b", "", false],
  ["a holder that does not answer", "a*: b:", "a", true],
  ["a holder that is alone", "a*:", "a", false],
])("The holders are counted for %s", (_, words, holders, isSilent) => {
  const count = countHolders(words.split(" ").map(sighting));
  expect([count.holders.join(" "), isUnanswered(count)]).toEqual([holders, isSilent]);
});
