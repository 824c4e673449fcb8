/** The settings of a connector: how they are declared, and the values that it gets. */

interface SettingTypes {
  readonly string: string;
  /** Hidden in logs and by `samsa connect`. */
  readonly password: string;
  readonly int: number;
  readonly long: number;
  readonly double: number;
  readonly boolean: boolean;
  /** Separated by commas. */
  readonly list: readonly string[];
}

/** The type of a setting's value. */
export type SettingType = keyof SettingTypes;

/** One setting of a connector or a transform: its type, default and limits. */
export interface SettingDefinition<Type extends SettingType = SettingType> {
  readonly type: Type;
  /** A setting without a default is required, unless it is `optional`. */
  readonly default?: SettingTypes[Type] | undefined;
  /** The value is undefined if the user gives none. */
  readonly optional?: true;
  readonly importance?: "high" | "medium" | "low";
  readonly doc?: string;
  /** The heading in forms. */
  readonly group?: string;
  /** The only valid values. Users may write them in any case; the connector gets this spelling. */
  readonly values?: readonly string[];
  readonly min?: number;
  readonly max?: number;
  /** Returns what is wrong with the value. */
  readonly check?: (value: SettingTypes[Type]) => string | undefined;
}

/** A type alone declares a required setting. */
export type SettingDefinitions = Readonly<
  Record<string, SettingType | { readonly [Type in SettingType]: SettingDefinition<Type> }[SettingType]>
>;

type ValueOf<Definition> = Definition extends SettingType
  ? SettingTypes[Definition]
  : Definition extends { readonly type: infer Type extends SettingType }
    ? SettingTypes[Type] | (Definition extends { readonly optional: true } ? undefined : never)
    : never;

/** The settings with their defaults, in the declared types. */
export type Settings<Definitions extends SettingDefinitions> = {
  readonly [Name in keyof Definitions]: ValueOf<Definitions[Name]>;
};

/** An error in a configuration: the setting, and how to correct it. */
export interface SettingError {
  readonly setting: string;
  readonly message: string;
}

/** What a connector declares about its settings, besides their types. */
export interface SettingRules {
  /** Settings of the replaced connector that change nothing here. They are accepted and logged. */
  readonly ignored?: readonly string[];
  /** Settings of the replaced connector that would change the result, with the reason why they are refused. */
  readonly refused?: Readonly<Record<string, string>>;
  /** Settings of the replaced connector that are accepted with this value only, usually its default. */
  readonly refusedUnless?: Readonly<Record<string, string>>;
}
