using Netcd.Fuzz;
using Netcd.Fuzz.Targets;
using SharpFuzz;

// eng/checks/fuzz/run.sh runs this program.
var targets = new Dictionary<string, Func<IFuzzTarget>>
{
    ["http"] = static () => new HttpTarget(),
    ["gateway"] = static () => new GatewayTarget(),
    ["tokens"] = static () => new TokenTarget(),
    ["protobuf"] = static () => new ProtobufTarget(),
    ["peers"] = static () => new PeerFrameTarget(),
};
switch (args)
{
    case ["seed", var name, var folder] when targets.TryGetValue(name, out var create):
        WriteSeeds(create(), folder);
        return 0;
    case ["fuzz", var name] when targets.TryGetValue(name, out var create):
        Fuzz(create);
        return 0;
    case ["replay", var name, .. var files] when targets.TryGetValue(name, out var create):
        return Replay(new InputRunner(create()), files);
    default:
        Console.Error.WriteLine("usage: seed TARGET FOLDER | fuzz TARGET | replay TARGET FILE...");
        Console.Error.WriteLine($"targets: {string.Join(' ', targets.Keys)}");
        return 2;
}

static void WriteSeeds(IFuzzTarget target, string folder)
{
    var seeds = Directory.CreateDirectory(Path.Combine(folder, "seeds")).FullName;
    foreach (var (number, seed) in target.Seeds.Index())
    {
        File.WriteAllBytes(Path.Combine(seeds, $"{number}"), seed);
    }

    var escaped = target.Words.Distinct().Select(static word => string.Concat(word.Select(static c => $"\\x{(byte)c:x2}")));
    File.WriteAllLines(Path.Combine(folder, "words"), escaped.Select(static word => $"\"{word}\""));
}

// The parsers run in a child, which SharpFuzz starts again after a hang or a stack overflow.
static void Fuzz(Func<IFuzzTarget> create)
{
    InputRunner? runner = null;
    Fuzzer.OutOfProcess.Run(stream =>
    {
        runner ??= new InputRunner(create()); // Instrumented code can run only in here.
        using var input = new MemoryStream();
        stream.CopyTo(input);
        runner.Run(input.ToArray());
    });
}

static int Replay(InputRunner runner, string[] files)
{
    var findings = 0;
    foreach (var file in files)
    {
        var input = File.ReadAllBytes(file);
        try
        {
            runner.Run(input);
        }
        catch (Exception finding)
        {
            findings++;
            Console.WriteLine($"{file}: {finding}");
        }
    }

    Console.WriteLine($"{findings} of {files.Length} inputs failed");
    return findings == 0 ? 0 : 1;
}
