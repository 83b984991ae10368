namespace Netcd.Fuzz;

/// <summary>Runs the inputs of a target, and turns a large allocation into an exception.</summary>
internal sealed class InputRunner
{
    private const long FixedBytesMax = 1 << 20;

    /// <summary>This counts garbage too, and two bytes of a list can decode to several objects.</summary>
    private const long BytesPerInputByteMax = 512;

    private readonly IFuzzTarget _target;

    /// <summary>Runs the seeds, so that no input pays for static tables.</summary>
    public InputRunner(IFuzzTarget target)
    {
        _target = target;
        foreach (var seed in target.Seeds)
        {
            target.Run(seed);
        }
    }

    public void Run(byte[] input)
    {
        var before = GC.GetTotalAllocatedBytes();
        _target.Run(input);
        var allocatedBytes = GC.GetTotalAllocatedBytes() - before;
        if (allocatedBytes > FixedBytesMax + (BytesPerInputByteMax * input.Length))
        {
            throw new InvalidOperationException($"An input of {input.Length} bytes allocated {allocatedBytes} bytes.");
        }
    }
}
