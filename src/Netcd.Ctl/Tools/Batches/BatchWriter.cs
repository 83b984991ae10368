using Netcd.Client.V3;

namespace Netcd.Ctl.Tools.Batches;

/// <summary>Cuts changes into v3 transactions, in their order, and halves a transaction that exceeds a limit of the server.</summary>
/// <param name="sizeOf">About what a change adds to a request.</param>
/// <param name="write">Sends one transaction.</param>
/// <param name="onTooLarge">Gets a change that the server refuses even alone. Without it, the refusal is thrown.</param>
internal sealed class BatchWriter<T>(Func<T, int> sizeOf, Func<IReadOnlyList<T>, Task> write, Action<T>? onTooLarge = null)
{
    private const int BytesMax = 256 * 1024;

    private List<T[]> _groups = [];
    private int _count;
    private long _bytes;

    /// <summary>Servers allow 128 operations in a transaction by default, nested ones included. A refusal lowers this.</summary>
    public int CountMax { get; set; } = 100;

    public async Task WriteAsync(IEnumerable<T> changes)
    {
        foreach (var change in changes)
        {
            await AddAsync(change);
        }

        await FlushAsync();
    }

    /// <summary>Adds changes that share a transaction if the server allows it.</summary>
    public async Task AddAsync(params IEnumerable<T> changes)
    {
        foreach (var group in changes.Chunk(CountMax))
        {
            var bytes = group.Sum(change => (long)sizeOf(change));
            if (_count + group.Length > CountMax || _bytes + bytes > BytesMax)
            {
                await FlushAsync();
            }

            _groups.Add(group);
            _count += group.Length;
            _bytes += bytes;
        }
    }

    public Task FlushAsync()
    {
        var groups = _groups;
        (_groups, _count, _bytes) = ([], 0, 0);
        return groups.Count == 0 ? Task.CompletedTask : SendAsync(groups);
    }

    private async Task SendAsync(List<T[]> groups)
    {
        var batch = groups.SelectMany(static group => group).ToList();
        try
        {
            await write(batch);
        }
        catch (NetcdV3Exception refused) when (RequestLimits.AreExceeded(refused) && (batch.Count > 1 || onTooLarge is not null))
        {
            if (batch is [var only])
            {
                onTooLarge?.Invoke(only);
                return;
            }

            CountMax = RequestLimits.HasTooManyOperations(refused) ? Math.Min(CountMax, batch.Count - 1) : CountMax;
            var parts = groups.Count > 1 ? groups : batch.ConvertAll(static change => new[] { change });
            await SendAsync(parts[..(parts.Count / 2)]);
            await SendAsync(parts[(parts.Count / 2)..]);
        }
    }
}
