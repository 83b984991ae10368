using System.Text.Json;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Server.Compatibility.Checking;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>Prints the findings of a trial and its verdict, as text or as JSON.</summary>
internal sealed class TrialReport(
    TrialMember learner, IReadOnlyList<ComparedMember> etcds, IReadOnlyList<(string Title, CheckFinding[] Findings)> sections)
{
    private static readonly string[] NotChecked =
    [
        "serving clients, voting and leading, which a learner does not do",
        "leases, users, roles and v2 keys, which etcd's hash leaves out",
        "each member's flags, certificates, files and client rights, which \"netcd check\" examines on its machine",
    ];

    /// <returns>The exit code.</returns>
    public int Print(Invocation call)
    {
        var (verdict, sentence, exitCode) = sections.SelectMany(static section => section.Findings).Max(static found => found.Level) switch
        {
            CheckLevel.Stop => ("stop", "Do not swap: see the lines with STOP.", ExitCode.ClusterNotHealthy),
            CheckLevel.Unknown => ("unknown", "The report is incomplete: see the lines with UNKNOWN.", ExitCode.ServerError),
            _ => ("ok", "The trial has found nothing against a swap.", ExitCode.Success),
        };
        var output = call.Console.Output;
        if (call.WantsJson)
        {
            JsonLine.Print(output, json => Write(json, verdict));
            return exitCode;
        }

        foreach (var (title, findings) in sections)
        {
            output.WriteLine(title);
            Array.ForEach(findings, finding => output.WriteLine($"  {finding.Label,-9}{SingleLine.Escape(finding.Text)}"));
        }

        output.WriteLine("Not checked");
        Array.ForEach(NotChecked, line => output.WriteLine($"  {line}"));
        output.WriteLine();
        output.WriteLine(sentence);
        return exitCode;
    }

    private static void WriteMember(Utf8JsonWriter json, TrialMember member)
    {
        json.WriteString("id", member.Id);
        json.WriteString("name", member.Entry.Name);
        json.WriteString("version", member.Probe?.Netcd?.Version ?? member.Probe?.Version.Server);
        WriteNumber(json, "memoryBytes", member.Probe?.Metrics.ResidentBytes);
        WriteNumber(json, "databaseBytes", member.Probe?.Metrics.DatabaseBytes);
    }

    private static void WriteComparison(Utf8JsonWriter json, ComparedMember etcd)
    {
        WriteOptional("equalSince", etcd.Comparison.EqualSince);
        WriteOptional("lastCompared", etcd.Comparison.Last);
        json.WriteObjects("differences", etcd.Comparison.Differences, WriteResult);
        WriteNumber(json, "differentKeyCount", etcd.Keys?.Count);
        json.WriteObjects("differentKeys", etcd.Keys?.First ?? [], key =>
        {
            json.WriteString("key", RawText.Printable(key.Key));
            json.WriteString("difference", key.Difference);
        });

        void WriteOptional(string name, PeerComparison.Result? result)
        {
            if (result is null)
            {
                json.WriteNull(name);
                return;
            }

            json.WriteStartObject(name);
            WriteResult(result);
            json.WriteEndObject();
        }

        void WriteResult(PeerComparison.Result result)
        {
            json.WriteString("time", ComparedMember.Format(result.Time));
            json.WriteNumber("revision", result.Revision);
        }
    }

    private static void WriteNumber(Utf8JsonWriter json, string name, double? value)
    {
        if (value is { } number && double.IsFinite(number))
        {
            json.WriteNumber(name, (long)number);
        }
        else
        {
            json.WriteNull(name);
        }
    }

    private void Write(Utf8JsonWriter json, string verdict)
    {
        json.WriteString("verdict", verdict);
        json.WriteStartObject("learner");
        WriteMember(json, learner);
        WriteNumber(json, "backupAgeSeconds", learner.Probe?.Metrics.BackupAgeSeconds);
        WriteNumber(json, "backupLagSeconds", learner.Probe?.Metrics.BackupLagSeconds);
        json.WriteEndObject();
        json.WriteObjects("members", etcds, etcd =>
        {
            WriteMember(json, etcd.Member);
            WriteComparison(json, etcd);
        });
        json.WriteObjects("findings", from section in sections from found in section.Findings select (section.Title, found), line =>
        {
            json.WriteString("section", line.Title);
            json.WriteString("level", line.found.Label.ToLowerInvariant());
            json.WriteString("text", RawText.Printable(line.found.Text));
        });
        json.WriteTexts("notChecked", NotChecked);
    }
}
