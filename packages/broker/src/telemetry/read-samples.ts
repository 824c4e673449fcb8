/**
 * Decodes the metrics that a client pushes (KIP-714): OpenTelemetry's `MetricsData`, of which Kafka's clients use
 * gauges and sums.
 */
import { readProtobufFields } from "./protobuf-fields.ts";

export interface ClientMetricSample {
  /** The name in Prometheus' format. */
  readonly name: string;
  readonly isCounter: boolean;
  readonly labels: ReadonlyMap<string, string>;
  readonly value: number;
}

/** The client has sent more samples than allowed. */
export class TooManySamplesError extends Error {}

/** The field numbers of OpenTelemetry's messages. */
const metricsData = { resourceMetrics: 1 } as const;
const resourceMetrics = { resource: 1, scopeMetrics: 2 } as const;
const resource = { attributes: 1 } as const;
const scopeMetrics = { metrics: 2 } as const;
const metric = { name: 1, gauge: 5, sum: 7 } as const;
const points = { dataPoints: 1, isMonotonic: 3 } as const;
const dataPoint = { asDouble: 4, asInteger: 6, attributes: 7 } as const;
const keyValue = { key: 1, value: 2 } as const;
const anyValue = { text: 1, boolean: 2, integer: 3, double: 4 } as const;

type Labels = Map<string, string>;

/** Throws ProtocolError, and TooManySamplesError above `samplesMax`. */
export function decodeMetricSamples(message: Buffer, samplesMax: number): ClientMetricSample[] {
  const samples: ClientMetricSample[] = [];
  for (const { bytes: ofResource } of fieldsOf(message, metricsData.resourceMetrics)) {
    const common: Labels = new Map();
    for (const { bytes } of fieldsOf(ofResource, resourceMetrics.resource))
      for (const attribute of fieldsOf(bytes, resource.attributes)) addLabel(common, attribute.bytes);
    for (const { bytes: scope } of fieldsOf(ofResource, resourceMetrics.scopeMetrics))
      for (const { bytes } of fieldsOf(scope, scopeMetrics.metrics))
        for (const sample of samplesOf(bytes, common)) {
          if (samples.length >= samplesMax) throw new TooManySamplesError();
          samples.push(sample);
        }
  }
  return samples;
}

function* samplesOf(message: Buffer, common: Labels): Generator<ClientMetricSample> {
  let name = "";
  let data: { readonly bytes: Buffer; readonly isSum: boolean } | undefined;
  for (const { number, bytes } of readProtobufFields(message)) {
    if (number === metric.name) name = prometheusName(bytes.toString());
    if (number === metric.gauge || number === metric.sum) data = { bytes, isSum: number === metric.sum };
  }
  if (data === undefined || name === "") return;
  let isMonotonic = false;
  const found: Buffer[] = [];
  for (const { number, bytes, integer } of readProtobufFields(data.bytes)) {
    if (number === points.dataPoints) found.push(bytes);
    if (number === points.isMonotonic) isMonotonic = integer !== 0;
  }
  for (const point of found) {
    const labels: Labels = new Map(common);
    let value = Number.NaN;
    for (const { number, bytes } of readProtobufFields(point)) {
      if (number === dataPoint.asDouble && bytes.length === 8) value = bytes.readDoubleLE();
      if (number === dataPoint.asInteger && bytes.length === 8) value = Number(bytes.readBigInt64LE());
      if (number === dataPoint.attributes) addLabel(labels, bytes);
    }
    yield { name, isCounter: data.isSum && isMonotonic, labels, value };
  }
}

function* fieldsOf(message: Buffer, requested: number) {
  for (const field of readProtobufFields(message)) if (field.number === requested) yield field;
}

function addLabel(labels: Labels, message: Buffer): void {
  let [key, value] = ["", ""];
  for (const { number, bytes } of readProtobufFields(message)) {
    if (number === keyValue.key) key = bytes.toString();
    if (number === keyValue.value) value = textOf(bytes);
  }
  if (key !== "") labels.set(prometheusName(key), value);
}

function textOf(message: Buffer): string {
  for (const { number, bytes, integer } of readProtobufFields(message)) {
    if (number === anyValue.text) return bytes.toString();
    if (number === anyValue.boolean) return String(integer !== 0);
    if (number === anyValue.integer) return String(integer);
    if (number === anyValue.double && bytes.length === 8) return String(bytes.readDoubleLE());
  }
  return "";
}

/** Maps `node.id` and `node_id` to one label, as both mean the same. */
function prometheusName(text: string): string {
  const name = text.replace(/[^a-zA-Z0-9_]/g, "_");
  return /^\d/.test(name) ? `_${name}` : name;
}
