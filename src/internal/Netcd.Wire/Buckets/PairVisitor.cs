namespace Netcd.Wire.Buckets;

/// <summary>Receives one pair of a bucket. The spans are valid only during the call.</summary>
public delegate void PairVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

/// <summary>Receives the pairs of several buckets. The spans are valid only during the call.</summary>
public delegate void BucketVisitor(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);
