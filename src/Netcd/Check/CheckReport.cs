using System.Text;
using Netcd.Logging;
using Netcd.Server.Compatibility.Checking;

namespace Netcd.Check;

/// <summary>Collects the findings of <c>netcd check</c> and derives the verdict.</summary>
internal sealed class CheckReport
{
    private readonly StringBuilder _text = new();
    private CheckLevel _worst;

    /// <summary>0 if the member can be swapped, 1 if not, 3 if that is unknown.</summary>
    public int ExitCode => _worst switch
    {
        CheckLevel.Stop => 1,
        CheckLevel.Unknown => 3,
        _ => 0,
    };

    public void Add(string title, IEnumerable<CheckFinding> findings)
    {
        _text.Append(title).Append('\n');
        foreach (var finding in findings)
        {
            _worst = finding.Level > _worst ? finding.Level : _worst;
            _text.Append("  ").Append(finding.Label.PadRight(9)).Append(LogLine.EscapeText(finding.Text)).Append('\n');
        }
    }

    public void Add(CheckReport later)
    {
        _text.Append(later._text);
        _worst = later._worst > _worst ? later._worst : _worst;
    }

    public override string ToString() => $"{_text}\n" + _worst switch
    {
        CheckLevel.Stop => "This member cannot be swapped now: see the lines with STOP.\n",
        CheckLevel.Unknown => "The check is incomplete: see the lines with UNKNOWN.\n",
        CheckLevel.Warning => "This member can be swapped. Read the warnings first.\n",
        _ => "This member can be swapped.\n",
    };
}
