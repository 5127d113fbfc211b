import { grouped } from "#model/index.js";
import { logged } from "../paste/evidence.js";
import { naming } from "./naming.js";
import { captured, type PasteRule } from "./rule.js";

/** The kernel's watchdog for any driver (net/sched/sch_generic.c, dev_watchdog), and those of Intel's drivers. */
const HUNG = /NETDEV WATCHDOG: .*transmit queue \d+ timed out|Detected (?:Hardware|Tx) Unit Hang/;
/** What igb, igc and ixgbe say if the card no longer answers on the bus. */
const GONE = /PCIe link lost|ixgbe\S* \S+ (?:\S+ )?Adapter removed/;
/**
 * drivers/net/usb: `usbnet_disconnect` in usbnet.c, and `intr_callback` in r8152.c with EPROTO or ESHUTDOWN. A Dell server's `idrac` is
 * no wire, and comes and goes.
 */
const UNPLUGGED = /(?<!idrac): (?:unregister '[\w-]+' usb-|Stop submitting intr, status -(?:71|108)\b)/;
/** A driver puts the name before its message. Older kernels have it in the watchdog's. */
const NAME =
  /(?<=^|\s)(?:NETDEV WATCHDOG: (?!CPU)|(?=[a-z][\w.-]*: (?:NETDEV WATCHDOG: CPU|Detected|PCIe|Adapter|unregister|Stop submitting)))(?!kernel:)([\w.-]+)/;

/** The kernel reports that a NIC does not send, or is no longer there. */
export const nicFailed: PasteRule = (evidence) =>
  [
    { pattern: GONE, fault: "has dropped off the PCI bus" },
    { pattern: UNPLUGGED, fault: "has dropped off the USB bus" },
    { pattern: HUNG, fault: "has stopped sending" },
  ].flatMap(({ pattern, fault }) =>
    grouped(logged(evidence, pattern), ({ piece }) => piece.host).map((lines) => {
      const names = captured(lines, NAME);
      return {
        basis: "fault",
        summary: `The kernel reports that the NIC${naming("", names)} ${fault}. Unless it was removed on purpose, the fault is in the card, its connection, its firmware or its driver.`,
        lines,
        values: { INTERFACE: names[0] },
      };
    }),
  );
