/** Whether animations are on: as in the system's settings, unless the user changes it on the page. */
const system = matchMedia("(prefers-reduced-motion: reduce)");
const key = "samsa-motion";
let chosen = read();

export function areAnimationsOff(): boolean {
  return chosen === undefined ? system.matches : chosen === "off";
}

export function toggleAnimations(): void {
  chosen = areAnimationsOff() ? "on" : "off";
  try {
    localStorage.setItem(key, chosen);
  } catch {
    // Without access to storage, the choice is not remembered.
  }
  applyAnimationPreference();
}

/** Sets the attribute that the style sheets check. */
export function applyAnimationPreference(): void {
  document.documentElement.dataset.motion = areAnimationsOff() ? "off" : "on";
}

function read(): string | undefined {
  try {
    return localStorage.getItem(key) ?? undefined;
  } catch {
    return undefined;
  }
}
