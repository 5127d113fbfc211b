/**
 * Discovery: what hosts said of themselves becomes a fleet and its file.
 *
 * For: `init`; the text of its survey, which files configure a host, who hears whom, clusters, devices of a person, and `pointsman.yaml` with
 * what a person wrote in it.
 * Not for: reaching hosts or writing files (`commands`), or reading a dialect (`formats`).
 * Law: files are masked as they are read; what was guessed has a comment; what a person wrote stays.
 *
 * Folders:
 * - `survey`: the questions to a host, and its answers.
 * - `pins`: the scripts that look for what else names addresses, and their answers.
 * - `fleet-file`: updates `pointsman.yaml` in place.
 */
export { realMacs, withPorts } from "./cables.js";
export { chooseNames } from "./choose-name.js";
export { copyOf, describeFleet } from "./describe-fleet.js";
export { compareStates, describeState } from "./describe-state.js";
export { destinationLike, isAddress, parseDestination, type SshDestination } from "./destination.js";
export { renderExampleChange } from "./example-change.js";
export { isNode } from "./find-clusters.js";
export { addressesToAsk, findStrangers, isSameMachine, type Seen, type Stranger } from "./find-neighbours.js";
export type { DescribedFleet, TreeMap } from "./fleet-file/described.js";
export { keepAbsent } from "./fleet-file/keep-absent.js";
export type { FleetChange } from "./fleet-file/merge-fleet-file.js";
export { type OpenFleetFile, openFleetFile } from "./fleet-file/update-fleet-file.js";
export type { FoundDevice, FoundFleet, FoundHost, NoLogin, SilentHost } from "./found.js";
export { parsePins } from "./pins/parse-pins.js";
export { CLUSTER_PINS_SCRIPT, HOST_PINS_SCRIPT } from "./pins/script.js";
export { renderSummary } from "./render-summary.js";
export { stoppedUnitOf } from "./stopped-nodes.js";
export { ASK_KUBECTL } from "./survey/ask-kubectl.js";
export type { HostSurvey } from "./survey/host-survey.js";
export { parseSurvey } from "./survey/parse-survey.js";
export { SURVEY_SCRIPT } from "./survey/script.js";
