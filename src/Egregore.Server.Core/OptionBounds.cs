using System.Collections;
using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Egregore.Server.Core;

/// <summary>
/// Validates options by their data annotations and by <see cref="IValidatableObject"/>. Each message begins with the
/// option's name, and says what the value is and what it must be.
/// </summary>
internal static class OptionBounds
{
    /// <summary>Returns null if the value is within the inclusive bounds.</summary>
    public static string? Range(int value, int min, int max, string name) =>
        value < min || value > max ? Invalid(value, $"{min} to {max}", name).ErrorMessage : null;

    /// <summary>The result for a broken rule. It quotes the value, which therefore must not be a secret.</summary>
    public static ValidationResult Invalid(
        object value,
        string rule,
        [CallerArgumentExpression(nameof(value))] string name = ""
    ) => new($"{name} is {(value is string ? $"'{value}'" : value)}; it must be {rule}", [name]);

    /// <summary>Finds the first invalid option, also in nested sections.</summary>
    /// <param name="options">An object with public settable properties.</param>
    /// <param name="prefix">What comes before each name, such as <c>Shop:</c>.</param>
    /// <returns>
    /// Its key, without the prefix, and the message. The key is null for a rule that names no option.
    /// </returns>
    public static (string? Key, string Message)? Check(object options, string prefix = "")
    {
        foreach (var property in Settable(options.GetType()))
        {
            var value = property.GetValue(options);
            if (value is Enum choice && !IsNamed(choice))
            {
                var names = string.Join(", ", Enum.GetNames(choice.GetType()));
                return (property.Name, prefix + Invalid(choice, $"one of {names}", property.Name).ErrorMessage);
            }

            foreach (var rule in property.GetCustomAttributes<ValidationAttribute>())
            {
                if (!Holds(rule, value))
                    return (property.Name, prefix + Explain(rule, property.Name, value));
            }

            if (IsSection(property) && value is not null && Check(value, $"{prefix}{property.Name}:") is { } inner)
                return (inner.Key is null ? null : $"{property.Name}:{inner.Key}", inner.Message);
        }

        return (options as IValidatableObject)?.Validate(new ValidationContext(options)).FirstOrDefault() is { } result
            ? (result.MemberNames.FirstOrDefault(), prefix + result.ErrorMessage)
            : null;
    }

    /// <summary>The properties that configuration may set: all but those marked <c>[Browsable(false)]</c>.</summary>
    public static IEnumerable<PropertyInfo> Configurable(Type type) => Settable(type).Where(IsBrowsable);

    /// <summary>Whether a property holds more options: an object that is neither a value nor a collection.</summary>
    public static bool IsSection(PropertyInfo property) =>
        property.PropertyType.IsClass
        && !property.PropertyType.IsAssignableTo(typeof(IEnumerable))
        && property.PropertyType.GetConstructor([]) is not null
        && IsBrowsable(property);

    /// <summary>
    /// The bounds of a rule in words, such as <c>1 to 60</c>. Null for a rule that is not a range or length.
    /// </summary>
    public static string? Describe(ValidationAttribute rule, string numberFormat = "0.###")
    {
        return rule switch
        {
            RangeAttribute range => (range.MinimumIsExclusive, range.Maximum is int.MaxValue or double.MaxValue) switch
            {
                (true, true) => $"more than {Text(range.Minimum)}",
                (false, true) => $"at least {Text(range.Minimum)}",
                (var isAbove, _) => $"{(isAbove ? "more than " : "")}{Text(range.Minimum)} to "
                    + $"{(range.MaximumIsExclusive ? "less than " : "")}{Text(range.Maximum)}",
            },
            LengthAttribute length => $"{length.MinimumLength} to {length.MaximumLength}",
            StringLengthAttribute length => $"{length.MinimumLength} to {length.MaximumLength}",
            MinLengthAttribute length => $"at least {length.Length}",
            MaxLengthAttribute length => $"at most {length.Length}",
            _ => null,
        };

        string Text(object bound) =>
            bound is int or double
                ? ((IFormattable)bound).ToString(numberFormat, CultureInfo.InvariantCulture)
                : $"{bound}";
    }

    private static IEnumerable<PropertyInfo> Settable(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.GetSetMethod() is not null);

    private static bool IsBrowsable(PropertyInfo property) =>
        property.GetCustomAttribute<BrowsableAttribute>()?.Browsable != false;

    // Unlike Enum.IsDefined, this accepts combined flags.
    private static bool IsNamed(Enum value) => value.ToString() != value.ToString("D");

    private static bool Holds(ValidationAttribute rule, object? value)
    {
        try
        {
            return rule.IsValid(value);
        }
        catch (OverflowException)
        {
            // A long in a range of ints.
            return false;
        }
    }

    // Only numbers are quoted: a text may be a secret.
    private static string Explain(ValidationAttribute rule, string name, object? value) =>
        (Describe(rule), value) switch
        {
            (null, _) => $"{name} is invalid: {rule.FormatErrorMessage(name)}",
            (var bounds, string text) when rule is not RangeAttribute =>
                $"{name} has {text.Length} characters; it must have {bounds}",
            (var bounds, IEnumerable list and not string) =>
                $"{name} has {list.Cast<object>().Count()} entries; it must have {bounds}",
            (var bounds, _) => $"{name} is {value}; it must be {bounds}",
        };
}
