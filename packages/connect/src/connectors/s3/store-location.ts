/** Opens the store that the settings name. */
import { messageWithCauses } from "../../connect-error.ts";
import type { ConnectorContext, SettingError } from "../../connector/index.ts";
import { ConfigurationRefused } from "../../connector/index.ts";
import type { OpenedObjectStore } from "./object-names.ts";
import type { s3SettingDefinitions } from "./settings.ts";

type Context = ConnectorContext<typeof s3SettingDefinitions>;

export async function openSinkObjectStore({ config, openObjectStore }: Context): Promise<OpenedObjectStore> {
  const { url, "s3.bucket.name": named } = config;
  if (url !== undefined && !/^s3:\/\//i.test(url)) return { store: await openObjectStore({ folder: url }), prefix: "" };
  const [bucket = named, ...path] = url?.slice("s3://".length).split("/") ?? [];
  if (bucket === undefined || bucket === "")
    throw new ConfigurationRefused('The setting "url" is missing. Set it to s3://BUCKET/PREFIX or a folder.');
  const store = await openObjectStore({
    bucket,
    endpoint: config["store.url"],
    region: config["s3.region"],
    isPathStyle: config["store.url"] !== undefined && config["s3.path.style.access.enabled"],
    accessKeyId: config["aws.access.key.id"],
    secretAccessKey: config["aws.secret.access.key"],
  });
  return { store, prefix: path.flatMap((folder) => (folder === "" ? [] : [`${folder}/`])).join("") };
}

/** Queries the store for a name that no object has. */
export async function validateObjectStore(context: Context): Promise<readonly SettingError[]> {
  const setting = context.config.url === undefined ? "s3.bucket.name" : "url";
  try {
    const { store, prefix } = await openSinkObjectStore(context);
    for await (const _ of store.list(`${prefix}${context.config["topics.dir"]}/`)) break;
    return [];
  } catch (error) {
    return [{ setting, message: messageWithCauses(error) }];
  }
}
