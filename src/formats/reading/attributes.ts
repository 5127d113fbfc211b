import { type LinkAttributes, type LinkName, type Operation, readAttributes } from "#model/index.js";

/** The options of a config format, each with the attribute that it sets, and a converter to the kernel's unit if that differs. */
export type AttributeKeys = Readonly<Record<string, string | readonly [string, (text: string) => string]>>;

/** The attributes that some options set; `textOf` returns an option's value, or nothing if it is unset. */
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

/** The reverse: the options that set some attributes. null stays null, and an attribute without an option is left out. */
export function optionsFor(
  keys: AttributeKeys,
  attributes: Readonly<Record<string, string | null>>,
): Readonly<Record<string, string | null>> {
  const meanings = Object.entries(keys).map(([key, meaning]) =>
    typeof meaning === "string"
      ? { key, name: meaning, unit: 1 }
      : { key, name: meaning[0], unit: Number(meaning[1]("1")) },
  );
  return Object.fromEntries(
    Object.entries(attributes).flatMap(([attribute, value]): [string, string | null][] => {
      const { key, unit = 1 } = meanings.find(({ name }) => name === attribute) ?? {};
      if (key === undefined) return [];
      if (value === null || value === "") return [[key, null]];
      if (attribute === "bridge.stp_state") return [[key, String(value !== "0")]];
      return [[key, unit === 1 ? value : String(Number(value) / unit)]];
    }),
  );
}

/** Converts seconds to the hundredths that a bridge uses; any other text is unchanged. */
export function hundredths(seconds: string): string {
  return /^\d{1,8}(?:\.\d{1,6})?$/.test(seconds) ? String(Math.round(Number(seconds) * 100)) : seconds;
}

/** The operations that set attributes on an existing link. */
export function attributeSteps(link: LinkName, attributes: LinkAttributes): readonly Operation[] {
  return Object.entries(attributes).map(([attribute, value]) => ({
    kind: "link-set",
    link,
    attribute,
    value,
  }));
}
