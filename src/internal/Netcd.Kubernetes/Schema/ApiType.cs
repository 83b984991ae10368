using System.Globalization;

namespace Netcd.Kubernetes.Schema;

/// <summary>A message of Kubernetes' API, from the generated table. Thread-safe.</summary>
internal sealed class ApiType
{
    private static readonly Lazy<Dictionary<string, ApiType>> Table = new(ReadTable);

    private readonly List<ApiField> _fields = [];

    /// <summary>All that is known of a kind that the table lacks.</summary>
    public static ApiType AnyKind { get; } =
        new() { _fields = { new(Number: 1, "metadata", FieldShape.One, "meta.k8s.io/v1.ObjectMeta", UnsetRule.Absent) } };

    public static IReadOnlyDictionary<string, ApiType> All => Table.Value;

    public IReadOnlyList<ApiField> Fields => _fields;

    /// <summary>Takes a name such as <c>apps/v1.Deployment</c>. Returns null for any type that is no message.</summary>
    public static ApiType? Find(string name) => Table.Value.GetValueOrDefault(name);

    public ApiField? FindField(int number) => _fields.Find(one => one.Number == number);

    public ApiField? FindField(string name) => _fields.Find(one => one.Name == name);

    private static Dictionary<string, ApiType> ReadTable()
    {
        using var text = new StreamReader(typeof(ApiType).Assembly.GetManifestResourceStream("ApiTypes.txt")!); // It is embedded.
        var (table, type) = (new Dictionary<string, ApiType>(), new ApiType());
        while (text.ReadLine() is { } line)
        {
            if (line.Split(' ') is ["", var number, var name, var value, var unset])
            {
                var shape = value[0] switch { '[' => FieldShape.List, '{' => FieldShape.Map, _ => FieldShape.One };
                type._fields.Add(new(
                    int.Parse(number, CultureInfo.InvariantCulture), name, shape, shape == FieldShape.One ? value : value[2..],
                    Enum.Parse<UnsetRule>(unset, ignoreCase: true)));
            }
            else if (line[0] != '#')
            {
                table[line] = type = new ApiType();
            }
        }

        return table;
    }
}
