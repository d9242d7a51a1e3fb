using System.Diagnostics.CodeAnalysis;

namespace Egregore.Payments.Server;

/// <summary>Ends a request and undoes its write. The player or the operator reads the message.</summary>
[SuppressMessage("Design", "CA1064", Justification = "Routes turn it into a response.")]
[SuppressMessage("Naming", "CA1710", Justification = "It is an answer, not a fault.")]
internal sealed class PaymentRefusal(int status, string code, string message) : Exception(message)
{
    public int Status => status;

    public string Code => code;

    public static PaymentRefusal Bad(string message) => new(StatusCodes.Status400BadRequest, "bad-arguments", message);

    public static PaymentRefusal Unknown(string subject) =>
        new(StatusCodes.Status404NotFound, "not-found", $"There is no such {subject}.");

    public static PaymentRefusal Conflict(string code, string message) =>
        new(StatusCodes.Status409Conflict, code, message);

    public static PaymentRefusal SignInRequired(string subject) =>
        new(
            StatusCodes.Status403Forbidden,
            "sign-in-required",
            $"{subject} needs a recent sign-in. Nothing has changed."
        );

    public static PaymentRefusal IdReused() => Conflict("id-reused", "That id was used for something else.");
}
