using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Netcd.Configuration.Files;

/// <summary>The first document of a YAML file, parsed up to the first error.</summary>
internal sealed class YamlDocument
{
    private const int DepthMax = 16;

    private readonly Parser _parser;
    private readonly Dictionary<AnchorName, YamlNode> _anchors = [];
    private readonly List<YamlEntry> _entries = [];

    private YamlDocument(string text) => _parser = new Parser(new StringReader(text));

    /// <summary>The top-level entries.</summary>
    public IReadOnlyList<YamlEntry> Entries => _entries;

    /// <summary>The error that stopped parsing; null if the whole document was read.</summary>
    public YamlSyntaxError? Error { get; private set; }

    /// <summary>The line on which a second document starts, which is ignored; null if there is none.</summary>
    public long? NextDocumentLine { get; private set; }

    public static YamlDocument Read(string text)
    {
        var document = new YamlDocument(text);
        try
        {
            document.ReadRoot();
        }
        catch (YamlException failure)
        {
            document.Error = YamlSyntaxError.From(failure, text);
        }

        return document;
    }

    private void ReadRoot()
    {
        Next(); // StreamStart.
        if (Next() is not DocumentStart)
        {
            return;
        }

        var root = Next();
        if (root is MappingStart)
        {
            ReadEntries(_entries, depth: 1);
        }
        else if (ReadNode(root, depth: 1) is not YamlNode.Scalar { IsNull: true })
        {
            throw new YamlException(root.Start, root.End, "expected lines of the form key: value");
        }

        Next(); // DocumentEnd.
        NextDocumentLine = Next() is DocumentStart next ? next.Start.Line : null;
    }

    private ParsingEvent Next() =>
        _parser.MoveNext() && _parser.Current is { } found ? found : throw new YamlException("the file ends too early");

    private YamlNode ReadNode(ParsingEvent start, int depth)
    {
        if (depth > DepthMax)
        {
            throw new YamlException(start.Start, start.End, "too many levels");
        }

        if (start is AnchorAlias alias)
        {
            return _anchors.TryGetValue(alias.Value, out var known)
                ? known
                : throw new YamlException(start.Start, start.End, $"no anchor &{alias.Value} is defined before *{alias.Value}");
        }

        YamlNode node = start switch
        {
            Scalar scalar => new YamlNode.Scalar(scalar.Value, scalar.Style == ScalarStyle.Plain),
            SequenceStart => new YamlNode.Sequence(ReadItems(depth)),
            MappingStart => new YamlNode.Mapping(ReadEntries([], depth)),
            _ => throw new YamlException(start.Start, start.End, "expected a value"),
        };
        if (start is NodeEvent { Anchor.IsEmpty: false } anchored)
        {
            _anchors[anchored.Anchor] = node;
        }

        return node;
    }

    private List<YamlNode> ReadItems(int depth)
    {
        var items = new List<YamlNode>();
        for (var next = Next(); next is not SequenceEnd; next = Next())
        {
            items.Add(ReadNode(next, depth + 1));
        }

        return items;
    }

    private List<YamlEntry> ReadEntries(List<YamlEntry> entries, int depth)
    {
        var merged = new List<YamlEntry>();
        for (var next = Next(); next is not MappingEnd; next = Next())
        {
            var key = next as Scalar ?? throw new YamlException(next.Start, next.End, "expected a key");
            var value = ReadNode(Next(), depth + 1);
            if (key is { Value: "<<", Style: ScalarStyle.Plain })
            {
                merged.AddRange(MergedBy(value));
            }
            else
            {
                entries.Add(new YamlEntry(key.Start.Line, key.Value, value));
            }
        }

        // Merged entries do not override the mapping's own keys.
        var own = entries.Select(entry => entry.Key).ToHashSet(StringComparer.Ordinal);
        entries.AddRange(merged.Where(entry => own.Add(entry.Key)));
        return entries;
    }

    private static IEnumerable<YamlEntry> MergedBy(YamlNode value) => value switch
    {
        YamlNode.Mapping mapping => mapping.Entries,
        YamlNode.Sequence several => several.Items.OfType<YamlNode.Mapping>().SelectMany(mapping => mapping.Entries),
        _ => [],
    };
}
