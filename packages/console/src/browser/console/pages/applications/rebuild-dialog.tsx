/** Shows what a rebuild reads, deletes and writes again, and applies it when the application has stopped. */

import { useState } from "react";
import { formatRecordCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { ErrorNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";

interface RebuildDialogProps {
  readonly name: string;
  readonly close: () => void;
  readonly done: () => void;
}

const refreshMs = 2000;
const lostRecordsFlag = "--accept-lost-records";

export function RebuildDialog({ name, close, done }: RebuildDialogProps) {
  const [time, setTime] = useState("");
  const [acceptLostRecords, setAcceptLostRecords] = useState(false);
  const from = new Date(time);
  const hasTime = !Number.isNaN(from.getTime());
  const input = { group: name, acceptLostRecords, ...(hasTime && { fromMs: from.getTime() }) };
  const reading = useApi("planRebuild", input, { refreshMs, startsEmpty: true });
  const plan = reading.state === "current" ? reading.data : undefined;
  return (
    <ConfirmChangeDialog
      title={`Rebuild ${name}`}
      command={[
        "streams",
        "rebuild",
        name,
        ...(hasTime ? ["--from", from.toISOString()] : []),
        ...(acceptLostRecords ? [lostRecordsFlag] : []),
      ]}
      action="Delete the state and reset"
      losses={plan === undefined ? <p>The state of the application is deleted.</p> : <Plan plan={plan} />}
      isReady={plan?.instances === 0}
      change={() => callApi("rebuildApplication", input).then(() => [])}
      done={done}
      close={close}
    >
      <LabelledField title="From this time, or empty for the start">
        <input className="field" type="datetime-local" value={time} onChange={({ target }) => setTime(target.value)} />
      </LabelledField>
      {(acceptLostRecords || plan?.warnings.some((warning) => warning.includes(lostRecordsFlag))) && (
        <label>
          <input
            type="checkbox"
            checked={acceptLostRecords}
            onChange={({ target }) => setAcceptLostRecords(target.checked)}
          />{" "}
          Rebuild anyway, although the stores will lack what the deleted records have added
        </label>
      )}
      {reading.error !== null && <ErrorNotice error={reading.error} />}
    </ConfirmChangeDialog>
  );
}

const running =
  "The application is running. Stop all of its instances first. A killed one counts until its session expires, by default for 45 seconds.";

function Plan({ plan }: { readonly plan: ApiResult<"planRebuild"> }) {
  const lists = {
    "Read again": plan.inputs.map(
      ({ topic, from, records }) => `${topic} from the ${from}: ${formatRecordCount(records)}`,
    ),
    Deleted: plan.deletedTopics,
    "Written again, after their present records": plan.outputs,
  };
  return (
    <>
      <dl className="rebuild-plan">
        {Object.entries(lists)
          .filter(([, items]) => items.length > 0)
          .map(([title, items]) => (
            <div key={title}>
              <dt>{title}</dt>
              {items.map((item) => (
                <dd key={item}>{item}</dd>
              ))}
            </div>
          ))}
      </dl>
      {[...plan.warnings, ...(plan.instances > 0 ? [running] : [])].map((warning) => (
        <p key={warning} className="notice warning" role="status">
          {warning}
        </p>
      ))}
    </>
  );
}
