/** Returns a value once the user has stopped changing it for a moment. */
import { useEffect, useState } from "react";

const typingPauseMs = 300;

export function useAfterPause<Value>(value: Value): Value {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), typingPauseMs);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}
