using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Prints the findings and an overall verdict.</summary>
internal static class DoctorReport
{
    /// <returns>The exit code.</returns>
    public static int Print(Invocation call, IReadOnlyList<Finding> findings)
    {
        var worst = findings.Max(finding => finding.Level);
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json =>
            {
                json.WriteString("state", NameOf(worst));
                json.WriteObjects("findings", findings, finding =>
                {
                    json.WriteString("level", NameOf(finding.Level));
                    json.WriteString("text", finding.Text);
                    json.WriteString("advice", finding.Advice);
                    json.WriteString("runbook", finding.Runbook);
                });
            });
        }
        else
        {
            foreach (var finding in findings)
            {
                call.Console.Output.WriteLine(
                    $"{call.Console.Colorize(NameOf(finding.Level).PadRight(7), ColorOf(finding.Level))}  {finding.Text}"
                    + (finding.Advice.Length > 0 ? $"\n         {finding.Advice}" : "")
                    + (finding.Runbook.Length > 0 ? $"\n         Runbook: {finding.Runbook}" : ""));
            }

            call.Console.Output.WriteLine(worst switch
            {
                FindingLevel.Good => "The cluster is healthy.",
                FindingLevel.Warning => "The cluster works; see the warnings.",
                _ => "The cluster has faults.",
            });
        }

        return worst == FindingLevel.Fault ? ExitCode.ClusterNotHealthy : ExitCode.Success;
    }

    private static string NameOf(FindingLevel level) => level switch
    {
        FindingLevel.Good => "ok",
        FindingLevel.Warning => "warning",
        _ => "fault",
    };

    private static TerminalColor ColorOf(FindingLevel level) => level switch
    {
        FindingLevel.Good => TerminalColor.Good,
        FindingLevel.Warning => TerminalColor.Warning,
        _ => TerminalColor.Bad,
    };
}
