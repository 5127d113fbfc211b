import { type LinkAttributes, type LinkName, type Operation, readAttributes } from "#model/index.js";

/** The options of a dialect, each with the attribute that it sets, and with what turns its text into the kernel's unit where that differs. */
export type AttributeKeys = Readonly<Record<string, string | readonly [string, (text: string) => string]>>;

/** The attributes that some options give; `textOf` has the value of one, or nothing where it is not stated. */
export function statedAttributes(
  keys: AttributeKeys,
  textOf: (key: string) => string | null | undefined,
): LinkAttributes {
  return readAttributes(
    Object.entries(keys).flatMap(([key, meaning]): readonly (readonly [string, string])[] => {
      const text = textOf(key);
      if (text === null || text === undefined) return [];
      return [typeof meaning === "string" ? [meaning, text] : [meaning[0], meaning[1](text)]];
    }),
  );
}

/** Seconds as the hundredths that a bridge counts; any other text stays as it is. */
export function hundredths(seconds: string): string {
  return /^\d{1,8}(?:\.\d{1,6})?$/.test(seconds) ? String(Math.round(Number(seconds) * 100)) : seconds;
}

/** The operations that give attributes to a link that is there. */
export function attributeSteps(link: LinkName, attributes: LinkAttributes): readonly Operation[] {
  return Object.entries(attributes).map(([attribute, value]) => ({
    kind: "link-set",
    link,
    attribute,
    value,
  }));
}
