/** In 0.4, the `location` of an object store had the name `place`. */
import type { ObjectStore } from "@samsa/env";

export function withPlace(store: ObjectStore & { readonly place?: string }): ObjectStore & { readonly place: string } {
  return Object.assign(store, { place: store.place ?? store.location });
}
