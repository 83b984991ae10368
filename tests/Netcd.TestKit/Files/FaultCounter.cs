using Netcd.Disk;
using Netcd.Disk.Files;

namespace Netcd.TestKit.Files;

/// <summary>Counts operations of one kind and fails a chosen one.</summary>
internal sealed class FaultCounter
{
    private int _failAt;
    private DiskError _error;
    private bool _keepsFailing;

    /// <summary>The number of operations attempted so far.</summary>
    public int Count { get; private set; }

    /// <summary>Describes the first injected failure, or null if there was none.</summary>
    public string? Failed { get; private set; }

    /// <param name="number">The operation to fail, counted from 1 starting now; 0 for none.</param>
    /// <param name="error">The error to report.</param>
    /// <param name="keepFailing">Whether all later operations also fail, except directory listings.</param>
    public void FailAt(int number, DiskError error, bool keepFailing) =>
        (_failAt, _error, _keepsFailing) = (number == 0 ? 0 : Count + number, error, keepFailing);

    public void CountOrThrow(string operation, string path, long? offset)
    {
        Count++;
        if (_failAt != 0 && (Count == _failAt || (_keepsFailing && Count > _failAt && operation != "list")))
        {
            Failed ??= $"{operation} {path} (number {Count} of its kind)";
            throw CreateError(operation, path, offset, _error);
        }
    }

    public static DiskFailedException CreateError(string operation, string path, long? offset, DiskError error) =>
        new(path, operation, offset, error, $"simulated {error}");
}
