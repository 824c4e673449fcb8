/** A mutable 64-bit word for hashing, stored in two halves, because BigInt allocates an object in each step. */
export class MutableUint64 {
  /** Both are signed 32-bit numbers. */
  high: number;
  low: number;

  constructor(high: number, low: number) {
    this.high = high | 0;
    this.low = low | 0;
  }

  xor(high: number, low: number): void {
    this.high ^= high;
    this.low ^= low;
  }

  add(high: number, low: number): void {
    const sum = (this.low >>> 0) + (low >>> 0);
    this.low = sum | 0;
    this.high = (this.high + high + (sum > 0xffff_ffff ? 1 : 0)) | 0;
  }

  /** Multiplies the word and keeps the lower 64 bits. */
  multiply(high: number, low: number): void {
    const upper = upperHalfOfProduct(this.low, low);
    this.high = (upper + Math.imul(this.high, low) + Math.imul(this.low, high)) | 0;
    this.low = Math.imul(this.low, low);
  }

  /** Rotates left by 1 to 31 bits. */
  rotateLeft(bits: number): void {
    const { high, low } = this;
    this.high = (high << bits) | (low >>> (32 - bits));
    this.low = (low << bits) | (high >>> (32 - bits));
  }

  swapHalves(): void {
    const { high } = this;
    this.high = this.low;
    this.low = high;
  }
}

/** Returns bits 32 to 63 of the product of two unsigned 32-bit numbers. Products of 16-bit parts are exact. */
function upperHalfOfProduct(a: number, b: number): number {
  const aLow = a & 0xffff;
  const aHigh = a >>> 16;
  const bLow = b & 0xffff;
  const bHigh = b >>> 16;
  const first = aHigh * bLow + ((aLow * bLow) >>> 16);
  const second = aLow * bHigh + (first & 0xffff);
  return aHigh * bHigh + (first >>> 16) + (second >>> 16);
}
