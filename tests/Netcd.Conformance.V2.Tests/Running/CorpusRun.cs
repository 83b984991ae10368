using System.Diagnostics;
using System.Globalization;
using System.Text;
using Netcd.Conformance.V2.Tests.Comparison;

namespace Netcd.Conformance.V2.Tests.Running;

/// <summary>Runs the same steps against both servers and records their differences.</summary>
internal sealed class CorpusRun : IDisposable
{
    private const string NoResponse = "no answer";

    private readonly PairCertificates? _certificates;
    private readonly ResponseComparer _comparer;
    private readonly ConformanceClient _reference;
    private readonly ConformanceClient _subject;
    private readonly List<string> _differences = [];
    private bool _differed; // In the current step.

    public CorpusRun(ServerPair servers, bool raftIndexDrifts)
        : this(servers, raftIndexDrifts, certificates: null)
    {
    }

    public CorpusRun(ServerPair servers, bool raftIndexDrifts, PairCertificates? certificates)
    {
        _certificates = certificates;
        _reference = new ConformanceClient(servers.Reference);
        _subject = new ConformanceClient(servers.Subject);
        _comparer = new ResponseComparer(raftIndexDrifts);
    }

    /// <summary>A description of each step that shows an unexpected difference, or lacks an expected one.</summary>
    public IReadOnlyList<string> Differences => _differences;

    /// <summary>The store index from etcd's most recent response that had one.</summary>
    public ulong LastIndex { get; private set; }

    public async Task RunStepAsync(CorpusStep step)
    {
        _differed = false;
        await CompareAsync(step);
        if (step.Accepted is { } name && !_differed && !ServerPair.IsSelfCheck)
        {
            _differences.Add($"{step.Location}\n  both answer alike: take out 'accept {name}'\n");
        }
    }

    public void Dispose()
    {
        _reference.Dispose();
        _subject.Dispose();
    }

    private async Task CompareAsync(CorpusStep step)
    {
        switch (step)
        {
            case CorpusStep.Exchange exchange:
                for (var round = 1; round <= exchange.Times; round++)
                {
                    var request = exchange.Request(round);
                    await CompareAsync(step, exchange.Description, side => side.ExchangeAsync(request));
                }

                break;
            case CorpusStep.Raw(var raw):
                var description = Encoding.Latin1.GetString(raw.Bytes).ReplaceLineEndings("\\r\\n");
                await CompareAsync(step, $"raw {description}", side => side.ExchangeOnNewConnectionAsync(raw));
                break;
            case CorpusStep.Certificate(var commonName):
                var client = _certificates?.ForClient(commonName)
                    ?? throw new InvalidOperationException($"{step.Location}: the file lacks 'client-certificates'.");
                _reference.SwitchIdentity(client);
                _subject.SwitchIdentity(client);
                break;
            case CorpusStep.Await(var target, var text):
                await CompareAsync(step, $"GET {target}", side => side.PollAsync(target, text));
                break;
            case CorpusStep.Watch(var name, var target):
                await CompareAsync(step, $"watch {name} {target}", side => side.WatchAsync(name, target));
                break;
            case CorpusStep.Events(var name, var count):
                await CompareAsync(step, $"events {name}", side => side.ReadEventsAsync(name, count));
                break;
            case CorpusStep.Until(var name, var text):
                await CompareAsync(step, $"until {name}", side => side.ReadUntilAsync(name, text));
                break;
            case CorpusStep.Rest(var name):
                await CompareAsync(step, $"rest {name}", side => side.DrainAsync(name));
                break;
            case CorpusStep.End(var name):
                await CompareAsync(step, $"end {name}", side => side.ReadToEndAsync(name));
                break;
            case CorpusStep.Drop(var name):
                _reference.Drop(name);
                _subject.Drop(name);
                break;
            default:
                throw new InvalidOperationException($"Unknown step {step}.");
        }
    }

    private async Task CompareAsync(CorpusStep step, string description, Func<ConformanceClient, Task<ObservedResponse>> act)
    {
        var clock = Stopwatch.StartNew();
        var responses = await Task.WhenAll(CatchTimeoutAsync(act(_reference)), CatchTimeoutAsync(act(_subject)));
        if (step is CorpusStep.Exchange && clock.Elapsed > _comparer.Skew)
        {
            _comparer.Skew = clock.Elapsed;
        }

        if (responses[0].Headers.FirstOrDefault(header => header.Name == "X-Etcd-Index").Value is { } index and not "0")
        {
            LastIndex = ulong.Parse(index, CultureInfo.InvariantCulture);
        }

        var sorted = description.Contains("sorted=true", StringComparison.Ordinal);
        var differences = string.Join(", ", _comparer.Differences(responses[0], responses[1], sorted));
        _differed |= differences.Length > 0;
        var timedOut = responses.Any(response => response.Outcome == NoResponse);
        if (timedOut || (differences.Length > 0 && step.Accepted is null))
        {
            var both = Format("etcd", responses[0]) + Format("this", responses[1]);
            _differences.Add($"{step.Location}\n  {description}\n  differ in: {differences}\n{both}");
        }
    }

    private static async Task<ObservedResponse> CatchTimeoutAsync(Task<ObservedResponse> pending)
    {
        try
        {
            return await pending;
        }
        catch (TimeoutException failure)
        {
            return ObservedResponse.ConnectionLost(failure.Message) with { Outcome = NoResponse };
        }
    }

    private static string Format(string name, ObservedResponse response)
    {
        var text = new StringBuilder($"  {name} {response.Outcome} {response.Note} [{response.Framing}]");
        foreach (var (header, value) in response.Headers)
        {
            text.Append(" | ").Append(header).Append(": ").Append(value);
        }

        var body = response.Body.Length > 2000 ? $"{response.Body[..2000]}... ({response.Body.Length} bytes)" : response.Body;
        var readable = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(body)).TrimEnd('\n');
        return text.Append("\n       ").Append(readable).Append('\n').ToString();
    }
}
