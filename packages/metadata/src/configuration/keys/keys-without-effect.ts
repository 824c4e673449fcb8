/** The settings that Samsa accepts without effect, as docs/reference/limits.md lists them. */

/** Not anchored at the start, so that they also match with the prefix of a listener or of a broker's default. */
const patterns: readonly RegExp[] = [
  /(?<!num\.io)\.threads(\.per\.data\.dir)?$|(?<!copier)\.thread\.pool\.size$|num\.replica\.fetchers$/,
  /socket\.((send|receive)\.buffer\.bytes|listen\.backlog\.size|connection\.setup\.)|controller\.socket\.timeout/,
  /\.purgatory\.|\.load\.buffer\.size$|quota\.window\.|\.append\.linger\.ms$|controller\.performance\./,
  /\.cached\.buffer\.max\.bytes$|\.assignor\.offload\.enable$/,
  /ssl\.(protocol|provider|(key|trust)manager\.algorithm|secure\.random\.implementation)$|\.allow\.unverified\.audience$/,
  /streams\.(num\.warmup\.replicas|rack\.aware\.assignment\.tags)$/,
  /compression\.lz4\.level$|preallocate$|log\.cleaner\.io\.buffer\.size$|remote\.fetch\.max\.wait\.ms$/,
  /(log\.initial\.task\.delay|server\.max\.startup\.time|log\.dir\.failure\.timeout)\.ms$/,
];

export function hasEffectInSamsa(setting: string): boolean {
  return !patterns.some((pattern) => pattern.test(setting));
}
