/** Guesses which protocol a connection uses if its first four bytes are not the length of a Kafka frame. */

const httpMethods = ["GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI "];
const tlsHandshake = 0x16;
const tlsAlert = 0x15;
const tlsMajorVersion = 0x03;

/** `value` is the four bytes read as a length; `setting` is the name of the limit's setting. */
export function describeInvalidFrameLength(
  value: number,
  frameBytesMax: number,
  setting = "socket.request.max.bytes",
): string {
  const length = Buffer.alloc(4);
  length.writeInt32BE(value, 0);
  const text = length.toString("latin1");
  if (length[0] === tlsHandshake && length[1] === tlsMajorVersion) return "a TLS handshake on a listener without TLS";
  if (length[0] === tlsAlert && length[1] === tlsMajorVersion) return "a TLS alert: the other side requires TLS";
  if (text === "HTTP") return "an HTTP response";
  if (httpMethods.includes(text)) return `an HTTP request ("${text.trim()}") on a Kafka listener`;
  if (value < 0) return `a frame of negative length (${value})`;
  return `a frame of ${value} bytes, above the limit of ${frameBytesMax} (${setting})`;
}
