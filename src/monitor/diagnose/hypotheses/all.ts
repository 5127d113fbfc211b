import { suspectAddresses } from "./addresses.js";
import { suspectArp } from "./arp.js";
import { suspectBridges } from "./bridges.js";
import { suspectFilters } from "./filters.js";
import { suspectAdvertisements, suspectGateways } from "./gateways.js";
import { suspectHolders } from "./holders.js";
import type { Suspect } from "./hypothesis.js";
import { suspectLinks } from "./links.js";
import { suspectPodBridges } from "./pod-bridge.js";
import { suspectPodNetwork } from "./pod-network.js";
import { suspectPodNetworkAddresses } from "./pod-network-address.js";
import { suspectRoutes } from "./routes.js";
import { suspectServices } from "./services.js";
import { suspectUnseen } from "./unseen.js";

/** If two explain the same symptoms, the one listed first wins, since later ones are often its consequences. */
export const SUSPECTS: readonly Suspect[] = [
  suspectAddresses,
  suspectHolders,
  suspectBridges,
  suspectLinks,
  suspectArp,
  suspectFilters,
  suspectServices,
  suspectPodNetwork,
  suspectPodNetworkAddresses,
  suspectPodBridges,
  suspectGateways,
  suspectAdvertisements,
  suspectRoutes,
  suspectUnseen,
];
