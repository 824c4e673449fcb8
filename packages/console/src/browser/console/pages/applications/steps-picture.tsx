/** The calls of an application's program as a picture. A step links to its store, or else to its topic. */
import type { CSSProperties } from "react";
import { Link } from "wouter";
import type { ApiResult } from "../../api.ts";
import { GraphPicture } from "../flow/graph-picture.tsx";

type Step = ApiResult<"describeApplication">["steps"][number];

export function StepsPicture({ steps }: { readonly steps: readonly Step[] }) {
  return (
    <>
      <h2 className="section">Steps</h2>
      <GraphPicture label="Steps" className="steps" nodes={steps} inputsOf={({ parents }) => parents}>
        {(step, style) => <StepNode step={step} steps={steps} style={style} />}
      </GraphPicture>
    </>
  );
}

interface StepNodeProps {
  readonly step: Step;
  readonly steps: readonly Step[];
  readonly style: CSSProperties;
}

function StepNode({ step: { method, name, location, parents, reads, writes, stores }, steps, style }: StepNodeProps) {
  const topics = [...reads, ...writes];
  const [[topic], [store]] = [topics, stores];
  const call = [method, topics.join(", ") || name].filter(Boolean).join(" ");
  const storeText = store && `store ${stores.join(", ")}`;
  const before = parents.map((index) => `After ${steps[index]?.method} ${steps[index]?.location ?? ""}`);
  const props = { style, title: [call, location, storeText, ...before].filter(Boolean).join("\n") };
  const content = (
    <>
      <span className="flow-kind">{location?.replace(/^.{2,}(.{21})$/, "…$1")}</span>{" "}
      <span className="flow-name">{call}</span> <span className="flow-kind">{storeText}</span>
    </>
  );
  const showStores = () => document.getElementById("stores")?.scrollIntoView();
  if (store !== undefined)
    return (
      <Link
        {...props}
        className="flow-node application"
        href={`~${window.location.pathname}?store=${encodeURIComponent(store)}`}
        onClick={showStores}
      >
        {content}
      </Link>
    );
  if (topic === undefined)
    return (
      <div {...props} className="flow-node plain">
        {content}
      </div>
    );
  return (
    <Link {...props} className="flow-node" href={`/topics/${encodeURIComponent(topic)}`}>
      {content}
    </Link>
  );
}
