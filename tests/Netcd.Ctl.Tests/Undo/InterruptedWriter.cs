namespace Netcd.Ctl.Tests.Undo;

internal sealed class InterruptedWriter(Action beforeFirstLine) : StringWriter
{
    public override void WriteLine(string? value)
    {
        if (GetStringBuilder().Length == 0)
        {
            beforeFirstLine();
        }

        base.WriteLine(value);
    }
}
