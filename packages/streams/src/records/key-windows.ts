/** How the types of windowed keys write their windows. An application's description has it, so that tools can read them. */
import type { ValueType } from "@samsa/client";

interface KeyWindow {
  readonly keyType: ValueType<unknown>;
  readonly window: "time" | "numbered" | "session";
  readonly sizeMs?: number;
}

const windows = new WeakMap<object, KeyWindow>();

export function withKeyWindow<Type extends object>(window: KeyWindow, type: Type): Type {
  windows.set(type, window);
  return type;
}

export function keyWindowOf(type: object): KeyWindow | undefined {
  return windows.get(type);
}
