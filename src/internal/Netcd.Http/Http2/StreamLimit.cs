using System.Buffers.Binary;

namespace Netcd.Http.Http2;

/// <summary>Limits the concurrent streams of one connection, by the frames that open and close them. Thread-safe.</summary>
/// <remarks>
/// Kestrel's own limit also counts reset streams whose handlers have yet to end, and closes a connection that has many of those. A burst
/// of calls that miss their deadline would end all watches of a client that obeys the limit. So Kestrel gets no limit.
/// </remarks>
internal sealed class StreamLimit(int streamsMax)
{
    private const int SettingBytes = 6;
    private const int MaxConcurrentStreams = 3; // RFC 9113 §6.5.2.

    private readonly Lock _lock = new();
    private readonly HashSet<int> _open = [];

    /// <summary>Puts the limit into the payload of Kestrel's SETTINGS.</summary>
    public void Advertise(Span<byte> settings)
    {
        for (; settings.Length >= SettingBytes; settings = settings[SettingBytes..])
        {
            if (BinaryPrimitives.ReadUInt16BigEndian(settings) == MaxConcurrentStreams)
            {
                BinaryPrimitives.WriteInt32BigEndian(settings[sizeof(ushort)..], streamsMax);
            }
        }
    }

    public void OnOpened(int streamId)
    {
        using var scope = _lock.EnterScope();
        if (_open.Count < streamsMax)
        {
            _open.Add(streamId);
        }
    }

    public void OnClosed(int streamId)
    {
        using var scope = _lock.EnterScope();
        _open.Remove(streamId);
    }

    /// <summary>False for a stream beyond the limit, and for one that is reset already.</summary>
    public bool IsAdmitted(int streamId)
    {
        using var scope = _lock.EnterScope();
        return _open.Contains(streamId);
    }
}
