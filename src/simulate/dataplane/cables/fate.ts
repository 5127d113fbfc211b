import type { Leg } from "../layer2/leg.js";

/** An interface that takes a frame up to layer 3. */
export interface FrameEnd extends Pick<Leg, "host" | "link"> {
  /** The ports on the way whose bridges have a firewall. */
  readonly screens: readonly string[];
  /** Each bridge that has learnt an address whenever the frame ends here, with that address. */
  readonly taught: readonly string[];
}

/** What becomes of a frame, over all that bonds may choose and switches may have learnt. */
export interface FrameFate {
  readonly ends: readonly FrameEnd[];
  /** A copy always arrives at one of them. */
  readonly isSure: boolean;
  /** A copy meets something that is not modelled, so the other fields prove nothing. */
  readonly isOpaque: boolean;
  /** A port whose MTU stops a copy that could otherwise arrive. */
  readonly narrow?: Pick<Leg, "host" | "link"> | undefined;
  /** Says which bond and cable lose a frame that is not sure to arrive. */
  readonly blame?: string | undefined;
}

/** No copy arrives. */
export const NO_END: FrameFate = { ends: [], isSure: false, isOpaque: false };

/** The frame cannot be followed. */
export const OPAQUE: FrameFate = { ...NO_END, isOpaque: true };

/** A copy goes each of these ways. */
export function everyWay(fates: readonly FrameFate[]): FrameFate {
  return merge(fates, fates.some(isSure));
}

/** The frame goes one of these ways, and it is unknown which. */
export function eitherWay(fates: readonly FrameFate[]): FrameFate {
  return merge(fates, fates.length > 0 && fates.every(isSure));
}

function isSure(fate: FrameFate): boolean {
  return fate.isSure;
}

function merge(fates: readonly FrameFate[], arrives: boolean): FrameFate {
  const ends = new Map<string, FrameEnd>();
  for (const end of fates.flatMap((fate) => fate.ends)) {
    const key = `${end.host} ${end.link} ${end.screens}`;
    const { taught } = ends.get(key) ?? end;
    ends.set(key, { ...end, taught: taught.filter((each) => end.taught.includes(each)) });
  }
  return {
    ends: [...ends.values()],
    isSure: arrives,
    isOpaque: fates.some(({ isOpaque }) => isOpaque),
    narrow: fates.find(({ narrow }) => narrow)?.narrow,
    blame: arrives ? undefined : fates.find(({ blame }) => blame)?.blame,
  };
}
