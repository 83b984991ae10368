using Netcd.Transport.Outbound;

namespace Netcd.Transport.Probing;

/// <summary>Probes a peer's health and clock every 4 s, and periodically warns about problems.</summary>
internal sealed class Prober(PeerContext contact)
{
    private const double ClockDifferenceMaxSeconds = 1;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromSeconds(30);

    private readonly ProbeState _state = new();

    private LocalMember Local => contact.Local;

    public Task RunAsync(CancellationToken stopped) => Task.WhenAll(ProbeAsync(stopped), WarnAsync(stopped));

    private async Task ProbeAsync(CancellationToken stopped)
    {
        using var timer = new PeriodicTimer(Period, Local.Time);
        while (await timer.WaitForNextTickAsync(stopped))
        {
            var url = contact.Urls.Current;
            var startedAt = Local.Time.GetTimestamp();
            try
            {
                var theirNow = await SendProbeAsync(url, stopped);
                var roundTrip = Local.Time.GetElapsedTime(startedAt);
                Local.Options.ProbeSucceeded?.Invoke(contact.Member, roundTrip);
                _state.Succeeded(roundTrip, theirNow, Local.Time.GetUtcNow());
            }
            catch (Exception failure) when (PeerFailures.IsPeerError(failure))
            {
                _state.Failed(PeerFailures.Classify(failure, url).Reason);
            }
        }
    }

    private async Task<DateTimeOffset> SendProbeAsync(Uri url, CancellationToken stopped)
    {
        using var deadline = new CancellationTokenSource(Local.Options.Extend(ProbeTimeout), Local.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopped);
        using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, "/raft/probing");
        try
        {
            using var response = await Local.Http.SendAsync(request, linked.Token);
            await using var body = await response.Content.ReadAsStreamAsync(linked.Token);
            return await ProbeResponse.ReadAsync(body, linked.Token);
        }
        catch (OperationCanceledException) when (!stopped.IsCancellationRequested)
        {
            throw new TimeoutException("no response in time");
        }
    }

    private async Task WarnAsync(CancellationToken stopped)
    {
        using var timer = new PeriodicTimer(WarningPeriod, Local.Time);
        while (await timer.WaitForNextTickAsync(stopped))
        {
            if (_state.Problem is { } problem)
            {
                TransportLog.Unhealthy(Local.Logger, contact.Member, problem);
            }
            else if (_state.ClockDifferenceSeconds > ClockDifferenceMaxSeconds)
            {
                TransportLog.ClockDiffers(Local.Logger, contact.Member, Math.Round(_state.ClockDifferenceSeconds, digits: 3));
            }
        }
    }
}
