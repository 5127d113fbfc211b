/**
 * Discovery: turns what hosts report about themselves, or the files of a repository, into a fleet and its file.
 *
 * For: `init`; its survey script, the files that configure a host, segments, clusters, users' devices, and `pointsman.yaml` with its
 * manual edits.
 * Not for: reaching hosts or writing files (`commands`), or reading a config format (`formats`).
 * Law: files are masked as they are read; every guess has a comment; manual edits are preserved.
 *
 * Folders:
 * - `survey`: the queries sent to a host, and its answers.
 * - `pins`: the scripts that scan for hard-coded addresses, and their output.
 * - `repository`: finds hosts in config files alone, guesses their wiring, and joins that with what was measured.
 * - `fleet-file`: updates `pointsman.yaml` in place.
 */

export { inBothFamilies } from "./both-families.js";
export { realMacs, withPorts } from "./cables.js";
export { chooseConfiguration } from "./choose-configuration.js";
export { chooseNames } from "./choose-name.js";
export { crossingsToAsk, type SubnetCrossing } from "./crossings.js";
export { copyOf, describeFleet } from "./describe-fleet.js";
export { compareStates, describeState } from "./describe-state.js";
export { destinationLike, isAddress, parseDestination, type SshDestination } from "./destination.js";
export { withDeviceRoutes } from "./device-routes.js";
export { renderExampleChange } from "./example-change.js";
export { isNode } from "./find-clusters.js";
export {
  addressesToAsk,
  findStrangers,
  isSameMachine,
  type Seen,
  type Stranger,
  zonedGateways,
} from "./find-neighbours.js";
export type { DescribedFleet, TreeMap } from "./fleet-file/described.js";
export { forgetHosts, keepAbsent } from "./fleet-file/keep-absent.js";
export { type KnownFleet, readKnownFleet } from "./fleet-file/known-fleet.js";
export type { FleetChange } from "./fleet-file/merge-fleet-file.js";
export { hasOwnSettings, removeHost } from "./fleet-file/remove-hosts.js";
export { renameNicsInFleet } from "./fleet-file/rename-nics.js";
export { isFoundInFiles, type OpenFleetFile, openFleetFile } from "./fleet-file/update-fleet-file.js";
export type { FoundDevice, FoundFleet, FoundHost, NoLogin, SilentHost } from "./found.js";
export { findInventory, type Inventory, parseInventory } from "./inventory.js";
export { parsePins } from "./pins/parse-pins.js";
export { parsePodNetwork } from "./pins/pod-network-script.js";
export { parsePools } from "./pins/pools-script.js";
export { CLUSTER_PINS_SCRIPT, HOST_PINS_SCRIPT, POOLS_SCRIPT } from "./pins/script.js";
export { renderSummary } from "./render-summary.js";
export type { Repository, SkippedFile } from "./repository/candidate.js";
export { combineFindings } from "./repository/combine-findings.js";
export { type DescribedRepository, describeRepository } from "./repository/describe-repository.js";
export { matchHosts } from "./repository/match-hosts.js";
export { readNixosHosts, withOwnFiles, withoutModules } from "./repository/own-files.js";
export type { ReadCandidate } from "./repository/read-candidate.js";
export {
  renderGatewayChange,
  renderRepositorySummary,
  skippedLines,
} from "./repository/render-repository.js";
export { stoppedUnitOf } from "./stopped-nodes.js";
export { ASK_KUBECTL } from "./survey/ask-kubectl.js";
export type { HostSurvey } from "./survey/host-survey.js";
export { parseSurvey } from "./survey/parse-survey.js";
export { SURVEY_SCRIPT } from "./survey/script.js";
