namespace Netcd.TestKit.Histories;

/// <summary>Collects the operations of many clients. Thread-safe.</summary>
public sealed class HistoryRecorder
{
    private readonly Lock _gate = new();
    private readonly List<Operation> _operations = [];

    /// <summary>Adds an operation once its outcome is known or the client has timed out.</summary>
    public void Add(Operation operation)
    {
        lock (_gate)
        {
            _operations.Add(operation);
        }
    }

    /// <summary>Returns the operations added so far, in order of return.</summary>
    public IReadOnlyList<Operation> ToHistory()
    {
        lock (_gate)
        {
            return [.. _operations];
        }
    }
}
