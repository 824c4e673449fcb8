/** An instance of the same application as clients/java/HandoverApplication.java. */
import { text } from "@samsa/client";
import { Builder, tumbling } from "@samsa/streams";
import { instanceSettings, runInstance } from "./run-instance.ts";

const { applicationId } = instanceSettings();
const texts = { key: text, value: text };

const builder = new Builder();
const orders = builder.stream(`${applicationId}-orders`, texts);
orders
  .join(builder.table(`${applicationId}-towns`, texts), (item, town) => `${item} to ${town}`, texts)
  .to(`${applicationId}-placed`);
orders
  .groupBy((item) => item, { key: text, name: "by-item" })
  .count({ store: "items" })
  .toStream()
  .mapValues(String, { value: text })
  .to(`${applicationId}-item-totals`);
orders
  .groupByKey()
  .window(tumbling({ sizeMs: 10_000, graceMs: 3_600_000 }))
  .count({ store: "windows" })
  .toStream()
  .rekey((_count, { key, startMs }) => `${key} from ${startMs}`, { key: text })
  .mapValues(String, { value: text })
  .to(`${applicationId}-window-totals`);
builder
  .table(`${applicationId}-carts`, texts)
  .join(builder.table(`${applicationId}-prices`, texts), (item, price) => `${item} for ${price}`, {
    on: (item: string) => item,
    value: text,
  })
  .toStream()
  .to(`${applicationId}-priced`);

await runInstance(builder);
