/** `/subjects`: lists subjects, finds a schema under a subject, and deletes subjects. */
import { deleteSubject, lookUpSchema, RegistryError } from "@samsa/registry/server";
import type { RegistryRouteRegistration } from "../routes.ts";
import { authorizeSchemaRequest } from "../schema-request.ts";
import { versionResponse } from "../schema-response.ts";

export const serveSubjectRoutes: RegistryRouteRegistration = (route) => {
  route("GET", "/subjects", async (call) => {
    const { state } = call.parts;
    const isOnlyDeleted = call.flag("deletedOnly");
    const isDeletedShown = call.flag("deleted") || isOnlyDeleted;
    const names = call.listedSubjects.filter((name) => {
      const isDeleted = state.versionsOf(name).every((version) => version.isDeleted);
      return isDeleted ? isDeletedShown : !isOnlyDeleted;
    });
    return call.page(await call.permissions.visible(names.toSorted(), (name) => name));
  });
  route("POST", "/subjects/:subject", async (call) => {
    const { subject } = call;
    const request = await authorizeSchemaRequest(call, "DESCRIBE");
    const options = { normalize: call.flag("normalize"), isDeletedFound: call.flag("deleted") };
    return versionResponse(lookUpSchema(call.parts, subject, request, options));
  });
  route("DELETE", "/subjects/:subject", async (call) => {
    const { subject } = call;
    await call.permissions.require("WRITE", [subject]);
    const isPermanent = call.flag("permanent");
    return call.change(({ state }) => deleteSubject(state, subject, { isPermanent }));
  });
  route("GET", "/subjects/:subject/metadata", async () => {
    throw new RegistryError(501, "This registry does not support looking up schemas by metadata.");
  });
};
