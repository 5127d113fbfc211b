import { type Mac, mac } from "#model/ip/index.js";

declare const madeUp: unique symbol;

/** An Ethernet address that the model made up because nobody has told the real one: good for the simulator and for nothing else. */
type MadeUpMac = Mac & { readonly [madeUp]: true };

/**
 * Begins each address that is made up, so that it is known for one wherever it stands, also in a stored plan. Of the addresses that
 * machines give themselves at random one in four million begins so; it would be taken for made up, and asked for.
 */
const MARK = "02:70:6d:";

/** The made-up address of a number; numbers that differ in their last 24 bits have different ones. */
export function makeUpMac(number: number): MadeUpMac {
  const [first = 0, second = 0, third = 0] = MARK.split(":", 3).map((octet) => Number.parseInt(octet, 16));
  const low = [16, 8, 0].map((shift) => (number >>> shift) & 255);
  return mac([first, second, third, ...low]) as MadeUpMac;
}

/** Whether an address is made up: no command and no comparison with a host may use it. */
export function isMadeUp(address: Mac | null): address is MadeUpMac {
  return address?.startsWith(MARK) === true;
}
