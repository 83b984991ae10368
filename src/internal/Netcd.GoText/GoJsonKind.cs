namespace Netcd.GoText;

/// <summary>The type of a JSON value, as Go's decoder names it in errors.</summary>
public enum GoJsonKind
{
    Null,
    Bool,
    Number,
    String,
    Array,
    Object,
}
