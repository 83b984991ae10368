using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.Output.Progress;

/// <summary>Shows the reading of a v3 range, whose first page says how many keys it has.</summary>
internal static class RangeProgress
{
    /// <summary>Yields the same pages as a step, which counts each page once the caller has dealt with it.</summary>
    public static async IAsyncEnumerable<RangeResponse> ShowProgress(
        this IAsyncEnumerable<RangeResponse> pages, ProgressLine line, string activity)
    {
        using var step = line.Begin(activity, ProgressUnit.Keys, total: null);
        await foreach (var page in pages)
        {
            step.Meter?.Total ??= page.Count;
            yield return page;
            step.Add(page.Kvs.Count);
        }
    }
}
