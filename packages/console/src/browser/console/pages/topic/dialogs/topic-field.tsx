/** A field for the name of an existing topic, with suggestions. */

import { useId } from "react";
import { createWordFilter } from "../../../parts/list-view.ts";
import { useApi } from "../../../reading.ts";

interface TopicFieldProps {
  readonly topic: string;
  readonly change: (topic: string) => void;
}

/** Browsers are slow with thousands of suggestions. */
const suggestionsMax = 50;

export function TopicNameInput({ topic, change }: TopicFieldProps) {
  const listId = useId();
  const { data: topics = [] } = useApi("listTopics", {});
  const isFound = createWordFilter(topic);
  const suggested = topics.filter(({ name, isInternal }) => !isInternal && isFound(name)).slice(0, suggestionsMax);
  return (
    <>
      <input
        className="field"
        aria-label="Topic"
        list={listId}
        required
        value={topic}
        onFocus={({ currentTarget }) => currentTarget.select()}
        onChange={({ currentTarget }) => change(currentTarget.value.trim())}
      />
      <datalist id={listId}>
        {suggested.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}
