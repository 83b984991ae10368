namespace Netcd.Server.Compatibility.Peers;

/// <summary>Writes what the probes have found to the data directory, on the driver thread. Thread-safe.</summary>
internal sealed class MarkerWriter(Action<Action> postToDriver)
{
    public void Post(Action write) => postToDriver(() =>
    {
        try
        {
            write();
        }
        catch (IOException)
        {
            // The next probe tries again, and the log's own writes report a failing disk.
        }
    });
}
