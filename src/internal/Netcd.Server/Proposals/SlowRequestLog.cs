using System.Diagnostics;
using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.GoText;
using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Time;
using Netcd.Transport;
using Field = System.Collections.Generic.KeyValuePair<string, object>;

namespace Netcd.Server.Proposals;

/// <summary>Times the requests of both APIs, and logs the slow ones with their phases (decision 80). Thread-safe.</summary>
public sealed class SlowRequestLog
{
    /// <summary>The lines of one kind in 30 s.</summary>
    internal const int LinesMax = 10;

    private static readonly RequestPhase[] Phases = Enum.GetValues<RequestPhase>();
    private static readonly string[] PhaseNames = ["queue", "quorum", "disk", "apply", "response"];
    private static readonly TimeSpan VerySlow = TimeSpan.FromSeconds(1);

    private readonly WaitClock _clock;
    private readonly LogThrottle _throttle;
    private readonly MemberOptions _options;
    private readonly ILogger _logger;

    internal SlowRequestLog(WaitClock clock, MemberOptions options, ILogger logger)
    {
        (_clock, _options, _logger) = (clock, options, logger);
        _throttle = new LogThrottle(clock.Time);
    }

    public void Start(TimedRequest request) => request.Start(_clock);

    /// <summary>Ends a request at a timestamp, and logs it if it was slow. Returns its time; zero if it was never started.</summary>
    public TimeSpan End(TimedRequest request, long timestamp)
    {
        if (!request.IsRunning)
        {
            return TimeSpan.Zero;
        }

        var took = ToTime(request.Stop(timestamp));
        var span = ServerActivitySource.Source.HasListeners() ? FindSpan() : null;
        if (span is { IsAllDataRequested: true })
        {
            foreach (var phase in Phases)
            {
                span.SetTag($"netcd.time.{PhaseNames[(int)phase]}_ms", ToTime(request.SpentIn(phase)).TotalMilliseconds);
            }
        }

        if (took > _options.WarningApplyDuration || took > _options.WarningUnaryDuration)
        {
            Log(request, took, span);
        }

        return took;
    }

    /// <summary>Logs an entry for which no client waits at this member, if applying it was slow.</summary>
    internal void OnApplied(Entry entry, TimeSpan took)
    {
        if (took > _options.WarningApplyDuration && _throttle.ShouldLog("entry", LinesMax, out var skipped))
        {
            LogTookTooLong(
                took, prefix: "", RequestText.Of(entry), result: "", [new("apply time", Format(took)), .. CountSkipped(skipped)]);
        }
    }

    private static Activity? FindSpan() => Activity.Current is { } span && span.Source == ServerActivitySource.Source ? span : null;

    private void Log(TimedRequest request, TimeSpan took, Activity? span)
    {
        var isTooLong = (request.IsKeyRequest ? took : ToTime(request.SpentIn(RequestPhase.Apply))) > _options.WarningApplyDuration;
        var hasStats = took > _options.WarningUnaryDuration;

        // The many requests that queue behind a slow one must not hide it. Nor must many that are a little slow.
        var kind = $"{Phases.MaxBy(request.SpentIn)} {took >= VerySlow}";
        if (!(isTooLong || hasStats) || !_throttle.ShouldLog(kind, LinesMax, out var skipped))
        {
            return;
        }

        var summary = request.Summarize();
        Field remote = new("remote", summary.Remote?.ToString() ?? "");
        Field requestBytes = new("request size", summary.RequestBytes);
        Field responseBytes = new("response size", summary.ResponseBytes);
        Field[] details =
        [
            .. Name("user", summary.User),
            .. Name("common name", summary.CommonName),
            .. Phases.Select(phase => new Field($"{PhaseNames[(int)phase]} time", Format(ToTime(request.SpentIn(phase))))),
            .. span is { Recorded: true } ? [new("trace id", span.TraceId.ToString())] : Array.Empty<Field>(),
            .. CountSkipped(skipped),
        ];
        if (isTooLong)
        {
            LogTookTooLong(
                took, summary.IsRead ? "read-only range " : "", summary.Entry ?? summary.Content, summary.Result,
                [remote, new("method", summary.Method), requestBytes, responseBytes, .. details]);
        }

        if (hasStats)
        {
            var startedAt = (_clock.Time.GetUtcNow() - took).ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);
            Field[] stats =
            [
                new("start time", startedAt), new("time spent", Format(took)), remote, new("response type", summary.Method),
                new("request count", summary.RequestCount), requestBytes, new("response count", summary.ResponseCount), responseBytes,
                new("request content", summary.Content), new("response", summary.Result), .. details,
            ];
            var fields = new LogFields(stats) { Text = Join(stats) };
            MemberLog.RequestStats(_logger, fields);
        }
    }

    private void LogTookTooLong(TimeSpan took, string prefix, string request, string result, Field[] details)
    {
        var tookText = Format(took);
        Field[] all =
        [
            new("took", tookText), new("expected-duration", Format(_options.WarningApplyDuration)), new("prefix", prefix),
            new("request", request), new("response", result), .. details,
        ];
        var fields = new LogFields(all) { Text = $", {Join(details)}" };
        var (quotedRequest, quotedResult) = (Quote(request), Quote(result));
        MemberLog.TookTooLong(_logger, prefix, quotedRequest, quotedResult, tookText, fields);
    }

    private static Field[] Name(string field, string? name) => name is null ? [] : [new(field, new QuotedName(name))];

    private static Field[] CountSkipped(int count) => count == 0 ? [] : [new("skipped", count)];

    private static string Join(Field[] fields) => string.Join(
        ", ", fields.Select(static field => $"{field.Key} = {(field.Value as QuotedName)?.Quoted ?? field.Value}"));

    private static string Quote(string text) => GoQuote.Quote(Encoding.UTF8.GetBytes(text));

    private static string Format(TimeSpan time) => GoDuration.Format(time.Ticks * TimeSpan.NanosecondsPerTick);

    private TimeSpan ToTime(long timestamps) => _clock.Time.GetElapsedTime(startingTimestamp: 0, timestamps);

    /// <summary>A name that a client may have chosen. JSON has quotes of its own.</summary>
    private sealed class QuotedName(string name)
    {
        public string Quoted { get; } = RequestText.QuoteName(name);

        public override string ToString() => Quoted[1..Quoted.LastIndexOf('"')];
    }
}
