using System.Buffers;

namespace Netcd.Wire.Buckets;

/// <summary>Receives a record of the bucket <c>key</c> without its long value.</summary>
/// <param name="key">Its revision.</param>
/// <param name="header">The encoded <c>mvccpb.KeyValue</c>, with its value only if that is short. Valid only during the call.</param>
/// <param name="storedBytes">The length of the whole record.</param>
public delegate void HeaderVisitor(RevisionKey key, ReadOnlySpan<byte> header, int storedBytes);

/// <summary>Visits the records that memory has from one revision up to another, in order.</summary>
public delegate void HeaderSource(RevisionKey first, RevisionKey last, HeaderVisitor visit);

/// <summary>Writes the header of a whole record, as <see cref="HeaderVisitor"/> takes it. It throws at no input.</summary>
public delegate void HeaderWriter(ReadOnlySpan<byte> stored, IBufferWriter<byte> header);
