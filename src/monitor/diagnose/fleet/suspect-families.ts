import {
  grouped,
  inFamily,
  isIpv6Read,
  lastingIpv6,
  mapHosts,
  snapshotIn,
  withWholeView,
} from "#model/index.js";
import { IPV6, isIPv6 } from "#model/ip/index.js";
import type { ArpAnswers } from "#model/probes/index.js";
import type { Network } from "#simulate/boot/index.js";
import { SUSPECTS } from "../hypotheses/all.js";
import type { Hypothesis } from "../hypotheses/hypothesis.js";
import type { SceneFlow } from "../scene/flows.js";
import { buildScene, type Scene } from "../scene/scene.js";
import { type Observed, observe } from "../scene/symptoms.js";

/** The flows of both families, and hypotheses that act on whole hosts. */
export interface Suspected {
  /** That of IPv4 first. */
  readonly scenes: readonly [Scene, ...Scene[]];
  readonly observed: Observed;
  readonly hypotheses: readonly Hypothesis[];
}

/** Looks for faults once in each family that the hosts use. What both find, such as a link that is down, is one hypothesis. */
export function suspectFamilies(network: Network, answers: ArpAnswers | undefined): Suspected {
  const four = suspectIn(buildScene(network, answers), network);
  if (!usesIpv6(network)) return four;
  const six = suspectIn(buildScene(network, undefined, IPV6), network);
  const all = [
    ...four.hypotheses,
    ...six.hypotheses.map((each): Hypothesis => ({ ...each, isOfIpv6: true })),
  ];
  const hypotheses = grouped(all, keyOf).flatMap((same) => {
    const [own, other] = [same.filter(({ isOfIpv6 }) => !isOfIpv6), same.filter(({ isOfIpv6 }) => isOfIpv6)];
    return [...own.map((each, place) => join(each, other[place])), ...other.slice(own.length).map(lift)];
  });
  const [a, b] = [four.observed, six.observed];
  const observed = {
    symptoms: [...a.symptoms, ...b.symptoms],
    working: [...a.working, ...b.working],
    barred: [...a.barred, ...b.barred],
  };
  return { scenes: [...four.scenes, ...six.scenes], observed, hypotheses };
}

function suspectIn(scene: Scene, { measurement }: Network): Suspected {
  const observed = observe(scene, measurement);
  return { scenes: [scene], observed, hypotheses: SUSPECTS.flatMap((suspect) => suspect(scene, observed)) };
}

function usesIpv6({ snapshot, booted }: Network): boolean {
  return [...snapshot.hosts.values()].some(
    (host) =>
      isIpv6Read(host) &&
      [host, booted?.hosts.get(host.id)].some((own) => lastingIpv6(own?.ipv6?.addresses).length > 0),
  );
}

/** A fault of a link or a service has the same evidence and the same fix in both families. A guess has only its symptoms as evidence. */
function keyOf({ class: name, hosts, standing, evidence, mend = [], isOfIpv6 }: Hypothesis): string {
  const operations = mend.flatMap((step) =>
    step.operations.map((each) => (isOfIpv6 ? inFamily(each, IPV6) : each)),
  );
  return JSON.stringify([
    name,
    hosts,
    standing === "guess" || [evidence[0]?.[0], evidence[0]?.[2]],
    operations,
  ]);
}

function join(own: Hypothesis, ofIpv6: Hypothesis | undefined): Hypothesis {
  const other = ofIpv6 && lift(ofIpv6);
  const ask = (key: "loses" | "mayLose") => (flow: SceneFlow) =>
    (isIPv6(flow.to) ? other : own)?.[key]?.(flow) === true;
  const [first, second] = [own.takeOut, other?.takeOut];
  return {
    ...own,
    loses: ask("loses"),
    mayLose: ask("mayLose"),
    ...(first && second && { takeOut: (state) => second(first(state)) }),
  };
}

/** A hypothesis about IPv6 views as one about their hosts. `putIn` changes only links and cables, which both families share. */
function lift(hypothesis: Hypothesis): Hypothesis {
  const { summary, subject, mend, takeOut, loses, mayLose } = hypothesis;
  return {
    ...hypothesis,
    summary: `IPv6: ${summary}`,
    loses: (flow) => isIPv6(flow.to) && loses?.(flow) === true,
    mayLose: (flow) => isIPv6(flow.to) && mayLose?.(flow) === true,
    ...(subject !== undefined && { subject: `IPv6 ${subject}` }),
    ...(mend && {
      mend: mend.map(({ host, operations }) => ({
        host,
        operations: operations.map((each) => inFamily(each, IPV6)),
      })),
    }),
    ...(takeOut && {
      takeOut: (state) => {
        const views = takeOut(snapshotIn(state, IPV6)).hosts;
        return mapHosts(state, (host) => withWholeView(host, views.get(host.id) ?? host));
      },
    }),
  };
}
