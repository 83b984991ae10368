using Netcd.GoText;


namespace Netcd.Api.V2.Keys;

/// <summary>Parses parameters one by one and keeps the first error. Values returned after an error are meaningless.</summary>
internal struct V2ParameterReader(V2Form form)
{
    /// <summary>The first error; null if there was none.</summary>
    public V2Error? Error { get; private set; }

    /// <summary>Parses an index. Returns 0 if it is absent.</summary>
    public ulong Index(V2Parameter parameter, V2Error error) => Number(parameter, error) ?? 0;

    /// <summary>Parses a number. Returns null if it is absent.</summary>
    public ulong? Number(V2Parameter parameter, V2Error error)
    {
        if (!form.Has(parameter))
        {
            return null;
        }

        FailIf(!GoParsing.TryParseUint64(form[parameter], out var number), error);
        return number;
    }

    /// <summary>Parses a Boolean. Returns null if it is absent.</summary>
    public bool? Flag(V2Parameter parameter, V2Error error)
    {
        if (!form.Has(parameter))
        {
            return null;
        }

        FailIf(!GoParsing.TryParseBool(form[parameter], out var flag), error);
        return flag;
    }

    public void FailIf(bool isInvalid, V2Error error) => Error ??= isInvalid ? error : null;
}
