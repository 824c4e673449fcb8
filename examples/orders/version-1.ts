import { order, ordered } from "./order.ts";
import { serve } from "./service.ts";

await serve({ version: 1, order, projections: { ordered } });
