/** An error of a group request: its code and Kafka's message. */
export interface ApiError {
  readonly code: number;
  readonly message: string | null;
}

export function isApiError(value: object): value is ApiError {
  return "code" in value;
}
