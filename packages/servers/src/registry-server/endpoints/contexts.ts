/** `/contexts`: the names of all contexts with schemas that the user may read. */
import type { RegistryRouteRegistration } from "../routes.ts";

export const serveSchemaContextRoutes: RegistryRouteRegistration = (route) => {
  route("GET", "/contexts", async (call) => {
    const { state } = call.parts;
    const subjects = [...state.subjects];
    const visible = new Set(await call.permissions.visible(subjects, (name) => name));
    const isShown = (context: string) =>
      context === "." || subjects.some((name) => name.startsWith(`:${context}:`) && visible.has(name));
    return call.page([...state.contexts].filter(isShown).toSorted());
  });
};
