/** `/connector-plugins`: the connectors that there are, and their settings. */
import { buildConfigValidationResult, ConnectError, describePlugin, toStringMap } from "@samsa/connect";
import { type ConnectRouteRegistration, okResponse } from "../call.ts";

export const servePlugins: ConnectRouteRegistration = (route) => {
  route("GET", "/connector-plugins", async (call) =>
    okResponse(call.worker.plugins.list(!call.flag("connectorsOnly", true))),
  );
  route("GET", "/connector-plugins/:plugin/config", async (call) => {
    const described = await describePlugin(call.worker.plugins, call.param("plugin"));
    if (described === undefined) throw new ConnectError(404, call.worker.plugins.unknown(call.param("plugin")));
    return okResponse(described);
  });
  route("PUT", "/connector-plugins/:plugin/config/validate", async (call) => {
    const { worker } = call;
    const plugin = call.param("plugin");
    const given = toStringMap(call.body);
    const config = { "connector.class": plugin, ...given };
    if (worker.plugins.connector(plugin)?.name !== worker.plugins.connector(config["connector.class"])?.name)
      throw new ConnectError(
        400,
        `Included connector type ${config["connector.class"]} does not match request type ${plugin.slice(0, 200)}`,
      );
    const { configuration, errors } = await worker.validate(config, { checksTargets: call.flag("targets") });
    return okResponse({ ...buildConfigValidationResult(configuration, errors), name: plugin });
  });
};
